import type { ComponentChildren as Children } from "preact";
import { useId, useLayoutEffect, useState } from "preact/hooks";
import type { Change } from "../api/action-types";
import { ApiError } from "../api/client";
import { EVERY_MS, useAction, useMay, useOffered } from "../api/hooks";
import { overtaken } from "../fields";
import { type Phrase, say, t } from "../i18n/text";
import { changeQuery, currentRoute, pageId, type Query } from "../route";
import { edited, type Values } from "../typed";
import { Basis, useBases, usePost } from "./basis";
import { Input, useForm } from "./controls";
import { Buttons, Dialog, useDialog } from "./dialog";
import { Card, Facts, Loaded, Notice, Problem } from "./layout";
import { type Column, column, Table } from "./table";

interface ActionProps {
  /** The action of the API that the dialog posts. */
  action: string;
  label: Phrase;
  title: string;
  danger?: boolean;
  disabled?: boolean;
  /** The dialog. */
  children: Children;
}

/** A button that opens a dialog. Only users who may post its action see it. */
export function Action({ action, label, title, danger, disabled, children }: ActionProps) {
  const open = useDialog();
  return useMay(action) ? (
    <button
      type="button"
      class={danger ? "danger" : undefined}
      disabled={disabled}
      onClick={() => open(title, children)}
    >
      {t(label)}
    </button>
  ) : null;
}

/** An {@link Action} whose dialog can also be opened by a link with the parameter `create`. */
export function Create({ action, label, children }: Pick<ActionProps, "action" | "label" | "children">) {
  return useMay(action) ? (
    <>
      <button type="button" class="primary" onClick={() => changeQuery({ create: true })}>
        {t(label)}
      </button>
      {currentRoute().query.create && (
        <Dialog title={t(label)} onClose={() => currentRoute().query.create && changeQuery({ create: null })}>
          {children}
        </Dialog>
      )}
    </>
  ) : null;
}

interface CheckProps {
  label: string;
  name: string;
  checked?: boolean;
  onChange?: (checked: boolean) => void;
}

export function Check({ label, name, checked, onChange }: CheckProps) {
  return (
    <label class="check">
      <input
        type="checkbox"
        name={name}
        defaultChecked={checked}
        onChange={(event) => onChange?.(event.currentTarget.checked)}
      />
      {label}
    </label>
  );
}

/** The choice of one ring, as the field `ring`. It is absent if there is no choice. */
export const OneRing = ({ rings }: { rings: string[] }) =>
  rings.length > 1 && (
    <fieldset class="row">
      <legend>{t("Ring")}</legend>
      {rings.map((ring, n) => (
        <label key={ring} class="check">
          <input type="radio" name="ring" value={ring} defaultChecked={n === 0} />
          {ring}
        </label>
      ))}
    </fieldset>
  );

interface TextAreaProps {
  label: Phrase;
  name: string;
  rows: number;
  required?: boolean;
  defaultValue?: string;
  onInput?: () => void;
}

export function TextArea({ label, ...attributes }: TextAreaProps) {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{t(label)}</label>
      <textarea id={id} spellcheck={false} {...attributes} />
    </div>
  );
}

/** The result of an action. One that goes to a single ring, or fails as a whole, lists none. */
type Result = Partial<Change> & { repeated?: boolean };

const isDone = (result?: Result) => result !== undefined && result.done !== false;

export const ringErrors = ({ rings = [] }: Result) =>
  rings.flatMap(({ ring, error }) => (error ? [`${ring}: ${say(error)}`] : []));

/** Shows which rings have applied a change, and why the others have not. */
export function Reached({ change, done, children }: { change: Result; done: string; children?: Children }) {
  const reached = (change.rings ?? []).filter(({ error }) => !error).map(({ ring }) => ring);
  if (change.repeated)
    return (
      <Notice tone="info" role="alert">
        {t("Nothing was done, because this had been done already.")} {done}
      </Notice>
    );
  return (
    <Notice tone={isDone(change) ? "good" : "warn"} role="alert">
      <strong>{isDone(change) ? done : t("The action was only partly completed.")}</strong>
      {reached.length > 0 && <p>{t("Rings reached: {rings}.", { rings: reached.join(", ") })}</p>}
      {ringErrors(change).map((error) => (
        <p key={error}>{error}</p>
      ))}
      {children}
    </Notice>
  );
}

const valuesOf = (form: HTMLFormElement) => Object.fromEntries(new FormData(form)) as Values;

/** Returns an update of a state that keeps an equal value, so that it causes no rendering. */
const ifDifferent =
  <T,>(next: T) =>
  (last: T) =>
    JSON.stringify(next) === JSON.stringify(last) ? last : next;

/** Goes to the next address, unless the user has already left the page. */
function leave(page: string, next?: string) {
  if (next && pageId(currentRoute()) === page) location.hash = next;
}

interface ChangeFormProps<T> {
  action: string;
  label: Phrase;
  done: string | ((result: T) => string);
  request: (values: Values) => object;
  danger?: boolean;
  /** The text that the user must type to enable the button. */
  confirm?: string;
  /** Returns the notes below the fields. */
  warnings?: (values: Values) => (string | false | undefined)[];
  /** Renders what the change would drop, until it is done. */
  preview?: (values: Values) => Children;
  /** The address to go to when the dialog is closed after the change. */
  leadsTo?: (values: Values) => string;
  children: Children;
}

/** The content of a dialog that applies a change to the rings. The change can be retried until all rings have it. */
export function ChangeForm<T extends object = Change>(props: ChangeFormProps<T>) {
  const { action, label, done, request, danger, confirm, warnings, preview, leadsTo, children } = props;
  const [typed, setTyped] = useState<Values>({});
  const { run, running, result, error } = useAction<T & Result & { next?: string }>(ringErrors);
  const { reads, refusals, outdated } = useBases();
  const post = usePost();
  const finished = isDone(result);
  const next = finished ? result?.next : undefined;
  const [page] = useState(pageId(currentRoute()));
  const element = useForm();
  const [replaced, setReplaced] = useState<[string, string][]>([]);
  // Fields also change without input, when the dialog has read their values again.
  useLayoutEffect(() => {
    const form = element.current as HTMLFormElement;
    if (finished) return;
    setTyped(ifDifferent(valuesOf(form)));
    setReplaced(ifDifferent(overtaken(form)));
  });
  // A plain effect waits for the next paint, and never runs if the dialog is closed before then.
  useLayoutEffect(() => () => leave(page, next), [next, page]);
  async function change(form: HTMLFormElement) {
    const values = valuesOf(form);
    // A change that was partly made has itself outdated what the dialog shows.
    let data = await post<T & Result>(action, request(values), ({ counts }) => !result && !(counts && values.anyway));
    // The pause of an ordered topic outlasts a request. The node holds each of these for some seconds.
    while (data.rings?.some(({ error }) => error?.code === "resizing"))
      data = await post<T & Result>(action, request(values), () => false);
    // If the dialog was closed early, only a deletion leads away: the user may be working on a page that still exists.
    if (danger && isDone(data) && !form.isConnected) leave(page, leadsTo?.(values));
    return { ...data, next: leadsTo?.(values) };
  }
  const notes = finished ? [] : (warnings?.(typed).filter(Boolean) ?? []);
  const unconfirmed = confirm !== undefined && typed.confirm?.trim() !== confirm;
  return (
    <form
      ref={element}
      class="stack"
      onInput={({ currentTarget }) => setTyped(valuesOf(currentTarget))}
      onSubmit={(event) => {
        event.preventDefault();
        const form = event.currentTarget;
        // The fields are about to be disabled; the focus stays in the dialog.
        form.querySelector<HTMLElement>(".end button")?.focus();
        run(() => change(form));
      }}
    >
      <fieldset class="stack" disabled={finished}>
        {children}
        {confirm && <Input label="Type the name to confirm" name="confirm" placeholder={confirm} />}
      </fieldset>
      {notes.length > 0 && (
        <Notice tone="warn" role="status">
          {notes.map((note) => (
            <p key={note}>{note}</p>
          ))}
        </Notice>
      )}
      {!finished && preview?.(typed)}
      {running && <progress aria-label={t("In progress")} />}
      {result && <Reached change={result} done={typeof done === "string" ? done : done(result)} />}
      <Problem error={outdated ?? error} />
      {!finished && replaced.length > 0 && (
        <Notice tone="warn" role="status">
          <p>{t("What you have typed is kept. It would replace these current values:")}</p>
          <Facts
            items={replaced.map(([label, value]) => [label, value ? <pre key={label}>{value}</pre> : t("none")])}
          />
        </Notice>
      )}
      {!finished && refusals > 0 && reads.some(({ counts }) => counts) && (
        <Check name="anyway" label={t("Go ahead even if these numbers change again")} />
      )}
      <Buttons close={result || running ? "Close" : "Cancel"}>
        {!finished && (
          <button
            type="submit"
            class={danger || notes.length > 0 ? "primary danger" : "primary"}
            disabled={running || unconfirmed || reads.some(({ blocks }) => blocks)}
          >
            {t(label)}
          </button>
        )}
      </Buttons>
    </form>
  );
}

/** The initial state of a form that edits the settings of a topic or group. */
export interface Before<T> {
  /** The settings of the first ring, as the dialog has read them. */
  config: T;
  others: T[];
  /** A control that offers to make the rings' settings equal, if they differ. */
  offer: Children;
  /** Selects the settings that are to be sent. */
  changes: (values: Values, typed: Partial<T>) => object;
}

export function WithConfig<T extends { ring: string }>({
  path,
  query,
  children,
}: {
  path: string;
  query: Query;
  children: (before: Before<T>) => Children;
}) {
  function form([config, ...others]: T[]) {
    if (!config) return null;
    const differ = others.some((other) => JSON.stringify({ ...other, ring: config.ring }) !== JSON.stringify(config));
    return children({
      config,
      others,
      offer: differ && (
        <Check
          name="alike"
          label={t("The rings differ, and this shows {ring}. Give all of them these settings", { ring: config.ring })}
        />
      ),
      changes: (values, typed) => (values.alike ? typed : edited(config, typed)),
    });
  }
  return (
    <Basis<T[]> path={path} query={query} fallback={<Buttons />}>
      {form}
    </Basis>
  );
}

export const isForbidden = (error: unknown) => error instanceof ApiError && error.status === 403;

/** Shows the settings of a topic or group in each ring, if the user may read them. */
export function ConfigCard<T extends { ring: string }>({
  path,
  name,
  columns,
}: {
  path: string;
  name: string;
  columns: Column<T>[];
}) {
  const config = useOffered<T[]>(path, { name }, EVERY_MS.lists);
  return isForbidden(config.error) ? null : (
    <Card title={t("Settings")}>
      <Loaded from={config}>
        {(rings) => (
          <Table<T>
            label={t("Settings")}
            rows={rings}
            id={({ ring }) => ring}
            columns={[column("Ring", ({ ring }) => ring), ...columns]}
          />
        )}
      </Loaded>
    </Card>
  );
}

export const yesNo = (value: boolean) => t(value ? "Yes" : "No");
