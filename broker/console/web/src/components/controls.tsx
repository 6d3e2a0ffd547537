import { Download } from "lucide-preact";
import type { ComponentChildren as Children, InputHTMLAttributes } from "preact";
import { useContext, useEffect, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { download, url } from "../api/client";
import { CHANGED, ONCE, SessionContext, useAction, useApi } from "../api/hooks";
import type { Page } from "../api/types";
import { restoreDraft } from "../fields";
import { type Phrase, t } from "../i18n/text";
import { changeFilter, currentRoute, filterId, type Query } from "../route";
import { Notice, Problem } from "./layout";

const TYPING_MS = 200;
const SUGGESTIONS = 20;

type InputProps = { label: Phrase; wide?: boolean } & InputHTMLAttributes<HTMLInputElement>;

export function Input({ label, wide, ...attributes }: InputProps) {
  const id = useId();
  return (
    <div class={wide ? "field wide" : "field"}>
      <label for={id}>{t(label)}</label>
      <input id={id} autocomplete="off" spellcheck={false} {...attributes} />
    </div>
  );
}

interface SelectProps {
  label: Phrase;
  name?: string;
  value: string;
  options: [value: string, text: string][];
  /** Without this, `value` applies only until the user chooses. */
  onChange?: (value: string) => void;
}

export function Select({ label, name, value, options, onChange }: SelectProps) {
  const [chosen, choose] = useState<string>();
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{t(label)}</label>
      <select
        id={id}
        name={name}
        value={onChange ? value : (chosen ?? value)}
        onInput={(event) => (onChange ?? choose)(event.currentTarget.value)}
      >
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

/** Returns the ref for a form, which gets back what the user had typed into it when the session ended. */
export function useForm() {
  const form = useRef<HTMLFormElement>(null);
  const user = useContext(SessionContext)?.user ?? null;
  useLayoutEffect(() => {
    if (form.current) restoreDraft(user, form.current);
  }, [user]);
  return form;
}

export function Form({
  class: style = "fields",
  onSubmit,
  onInput,
  children,
}: {
  class?: string;
  onInput?: () => void;
  onSubmit: (values: Record<string, string>) => void;
  children: Children;
}) {
  return (
    <form
      ref={useForm()}
      class={style}
      onInput={onInput}
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit(Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>);
      }}
    >
      {children}
    </form>
  );
}

/**
 * A form whose fields are parameters of the address, and take their default values from it. They start anew when something
 * else changes the address, so they always describe what the page shows.
 */
export function FilterForm({
  parse,
  children,
}: {
  parse: (values: Record<string, string>) => Query;
  children: Children;
}) {
  const shown = useRef({ filter: "", key: 0 });
  const filter = filterId(currentRoute());
  if (shown.current.filter !== filter) shown.current = { filter, key: shown.current.key + 1 };
  function submit(values: Record<string, string>) {
    const before = location.hash;
    changeFilter(parse(values));
    shown.current.filter = filterId(currentRoute());
    if (location.hash === before) dispatchEvent(new Event(CHANGED));
  }
  return (
    <Form key={shown.current.key} onSubmit={submit}>
      {children}
    </Form>
  );
}

/** Returns the text once the user has stopped typing. */
export function useSettled(typed: string): string {
  const [settled, setSettled] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(typed), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return settled;
}

/** A topic field. The server suggests a few matching names, so the browser never loads all of them. */
export function TopicInput({ initial = "", required }: { initial?: string; required: boolean }) {
  const id = useId();
  const [typed, setTyped] = useState(initial);

  const { response } = useApi<Page<{ name: string }>>(
    "topics",
    { search: useSettled(typed), limit: SUGGESTIONS },
    ONCE,
  );
  return (
    <>
      <Input
        label="Topic"
        name="topic"
        list={id}
        required={required}
        value={typed}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value);
        }}
      />
      <datalist id={id}>
        {response?.data.items.map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}

/** Edits a parameter of the address while the user types. */
export function Search({ name = "search", label = "Search by name" }: { name?: string; label?: Phrase }) {
  return (
    <input
      type="search"
      aria-label={t(label)}
      placeholder={t(label)}
      value={currentRoute().query[name] ?? ""}
      onInput={(event) => changeFilter({ [name]: event.currentTarget.value })}
    />
  );
}

/** Switches a parameter of the address on and off. */
export function Filter({ name, label }: { name: string; label: Phrase }) {
  return (
    <label class="row">
      <input
        type="checkbox"
        checked={currentRoute().query[name] === "true"}
        onChange={(event) => changeFilter({ [name]: event.currentTarget.checked })}
      />
      {t(label)}
    </label>
  );
}

/** A button that downloads a file. If the file is partial, the next press downloads the next part. */
export function Export({ path, query, format }: { path: string; query: Query; format: "csv" | "json" }) {
  const { run, running, result, error } = useAction<{ name: string; cursor: string | null }>();
  return (
    <>
      <button
        type="button"
        disabled={running}
        onClick={() => run(() => download(url(path, { ...query, format, cursor: result?.cursor })))}
      >
        <Download />
        {t(result?.cursor ? "Export the next part" : "Export {format}", { format: format.toUpperCase() })}
      </button>
      {result && /-partial\.\w+$/.test(result.name) && (
        <Notice tone="warn" role="status">
          {t("The file is incomplete.")}
        </Notice>
      )}
      <Problem error={error} />
    </>
  );
}
