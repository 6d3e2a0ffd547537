import { type ComponentChildren as Children, createContext, type VNode } from "preact";
import { useCallback, useContext, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { send } from "../api/client";
import { EnclosingDialogContext, ONCE, useAction, useResource } from "../api/hooks";
import type { ApiResponse } from "../api/types";
import { type Phrase, t } from "../i18n/text";
import { BasesProvider, useBases } from "./basis";
import { Loaded, Notice, Problem } from "./layout";

/** A modal dialog. The browser keeps the focus inside, closes it on Escape, and restores the focus. */
export function Dialog({ title, onClose, children }: { title: string; onClose: () => void; children: Children }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const enclosing = useMemo(() => ({ title, isOpen: () => dialog.current?.open === true }), [title]);
  return (
    <dialog ref={dialog} aria-label={title} onClose={onClose}>
      <div class="stack">
        <h2>{title}</h2>
        <EnclosingDialogContext.Provider value={enclosing}>
          <BasesProvider>{children}</BasesProvider>
        </EnclosingDialogContext.Provider>
      </div>
    </dialog>
  );
}

type OpenDialog = (title: string, content: Children) => void;

const DialogContext = createContext<OpenDialog | null>(null);

/** Returns the function that opens the page's dialog. */
export const useDialog = () => useContext(DialogContext) as OpenDialog;

/** Owns a page's dialog, which keeps the content it was opened with even if a reload removes its button. */
export function DialogProvider({ children }: { children: Children }) {
  const [dialog, setDialog] = useState<VNode | null>(null);
  const open = useCallback<OpenDialog>((title, content) => {
    // The browser queues the close event, so the next dialog may be open when the event arrives.
    const key = Symbol();
    setDialog(
      <Dialog key={key} title={title} onClose={() => setDialog((shown) => (shown?.key === key ? null : shown))}>
        {content}
      </Dialog>,
    );
  }, []);
  return (
    <DialogContext.Provider value={open}>
      {children}
      {dialog}
    </DialogContext.Provider>
  );
}

export function Buttons({ close = "Close", children }: { close?: Phrase; children?: Children }) {
  return (
    <div class="row end">
      <button type="button" onClick={(event) => event.currentTarget.closest("dialog")?.close()}>
        {t(close)}
      </button>
      {children}
    </div>
  );
}

/** The footer of a dialog that makes a change: the submit button, the progress and any error. */
export function Commit({
  label,
  state,
  disabled,
  onClick,
}: {
  label: Phrase;
  state: { running?: boolean; result?: unknown; error?: unknown };
  disabled?: boolean;
  onClick: () => void;
}) {
  const { outdated, reads } = useBases();
  return (
    <>
      {state.running && <progress aria-label={t("In progress")} />}
      <Problem error={outdated ?? state.error} />
      <Buttons close={state.running || state.result ? "Close" : "Cancel"}>
        {!state.result && (
          <button
            type="button"
            class="primary"
            disabled={disabled || state.running || reads.some(({ blocks }) => blocks)}
            onClick={({ currentTarget }) => {
              // This button is about to be removed; keep the focus in the dialog.
              (currentTarget.previousElementSibling as HTMLElement).focus();
              onClick();
            }}
          >
            {t(label)}
          </button>
        )}
      </Buttons>
    </>
  );
}

interface ConfirmProps<T> {
  action: string;
  request: object;
  label: Phrase;
  done: string;
  possible: (preview: T) => boolean;
  children: (effect: T) => Children;
}

/** Previews an action with a dry run. The button is enabled only while the preview matches the current request. */
export const Confirm = <T extends { done: boolean }>(props: ConfirmProps<T>) => (
  <Confirmation key={JSON.stringify(props.request)} {...props} />
);

function Confirmation<T extends { done: boolean }>({
  action,
  label,
  done,
  possible,
  children,
  ...props
}: ConfirmProps<T>) {
  const [request] = useState(props.request);
  const path = `actions/${action}`;
  const preview = useResource(
    useCallback((signal) => send<T>("POST", path, { ...request, dryRun: true }, signal), [path, request]),
    ONCE,
  );
  const change = useAction<ApiResponse<T>>(({ data }) =>
    data.done ? [] : [t("The action was only partly completed.")],
  );
  const { result } = change;
  return (
    <>
      <Loaded from={result ? { response: result, loading: false } : preview}>{children}</Loaded>
      {result && (
        <Notice tone={result.data.done ? "good" : "warn"} role="alert">
          {result.data.done ? done : t("The action was only partly completed.")}
        </Notice>
      )}
      <Commit
        label={label}
        state={change}
        disabled={!preview.response || !possible(preview.response.data)}
        onClick={() => change.run(() => send<T>("POST", path, request))}
      />
    </>
  );
}
