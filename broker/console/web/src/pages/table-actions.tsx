import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import { useRingNames } from "../api/hooks";
import type { Entry, TableSummary } from "../api/table-types";
import type { ApiResponse } from "../api/types";
import { DroppedBacklogs } from "../components/backlogs";
import { Basis } from "../components/basis";
import { Action, ChangeForm, Check, Create, OneRing, TextArea } from "../components/change";
import { Input } from "../components/controls";
import { Buttons } from "../components/dialog";
import { Notice } from "../components/layout";
import { BodyPreview } from "../components/message-list";
import { count, visible } from "../format";
import { t } from "../i18n/text";
import { href } from "../route";
import { secondsByDefault, type Values } from "../typed";

export const CreateTable = () => (
  <Create action="create-table" label="Create a table">
    <NewTable />
  </Create>
);

function NewTable() {
  const rings = useRingNames();
  return (
    <ChangeForm
      action="create-table"
      label="Create"
      done={t("The table was created.")}
      request={({ name, ring }) => ({ name: name?.trim(), ring })}
      leadsTo={({ name = "" }) => href(["tables", name.trim()])}
    >
      <Input label="Name" name="name" required />
      <OneRing rings={rings} />
    </ChangeForm>
  );
}

export function TableActions({ table }: { table: string }) {
  return (
    <>
      <Action action="put-key" label="Put a key" title={t("Put a key into {name}", { name: table })}>
        <PutKey table={table} />
      </Action>
      <Action action="delete-table" label="Delete the table" title={t("Delete {name}", { name: table })} danger>
        <ChangeForm
          action="delete-table"
          label="Delete"
          done={t("The table was deleted.")}
          request={() => ({ name: table })}
          leadsTo={() => href(["tables"])}
          preview={() => <DroppedBacklogs of="topic" query={{ name: table }} />}
          confirm={table}
          danger
        >
          <Basis<TableSummary> path="table" query={{ name: table }} counts>
            {({ keys }) => (
              <Notice tone="bad">
                {t("The table is deleted with all its keys ({keys}). This cannot be undone.", { keys: count(keys) })}
              </Notice>
            )}
          </Basis>
        </ChangeForm>
      </Action>
    </>
  );
}

/** Both dialogs act on the version that they show. */
export function KeyActions({ table, entry }: { table: string; entry: Entry }) {
  const current = (form: (read: ApiResponse<Entry>) => Children) => (
    <Basis<Entry> path="table/key" query={{ table, key: entry.key }} fallback={<Buttons />}>
      {(_, read) => form(read)}
    </Basis>
  );
  return (
    <>
      <Action action="put-key" label="Edit" title={t("Edit the value")} disabled={!isWhole(entry)}>
        {current((read) => (
          <PutKey table={table} read={read} />
        ))}
      </Action>
      <Action action="delete-key" label="Delete the key" title={t("Delete the key")} danger>
        {current(({ data }) => (
          <DeleteKey table={table} entry={data} />
        ))}
      </Action>
    </>
  );
}

const isWhole = ({ value }: Entry) => !value.truncated && !value.compressed;

/** Returns null for a value that a text area would alter, such as one with a carriage return. */
const editable = ({ text }: Entry["value"]) => (text === null || /[^\P{Cc}\n\t]/u.test(text) ? null : text);

function PutKey({ table, read }: { table: string; read?: ApiResponse<Entry> }) {
  const entry = read?.data;
  const shown = entry && isWhole(entry) ? entry.value : undefined;
  const text = shown ? editable(shown) : "";
  // Typed text keeps its encoding, even if the key gets a value that needs the other.
  const [typedAsBase64, setTypedAsBase64] = useState<boolean>();
  const isBase64 = typedAsBase64 ?? text === null;
  const secondsLeft = read?.data.expiresAt ? Math.max(1, Math.ceil((read.data.expiresAt - read.at) / 1000)) : undefined;
  const request = ({ key, text, isBase64, ttlMs, absent }: Values) => ({
    table,
    key: entry?.key ?? key,
    [isBase64 ? "base64" : "text"]: text,
    ifVersion: entry?.version ?? (absent ? 0 : undefined),
    // The seconds that are left shrink while the dialog is open.
    ...(secondsLeft && ttlMs === String(secondsLeft)
      ? { expiresAt: entry?.expiresAt }
      : { ttlMs: secondsByDefault(ttlMs) }),
  });
  return (
    <ChangeForm<{ version: string }>
      action="put-key"
      label="Save"
      done={({ version }) => t("Stored as version {version}.", { version })}
      request={request}
      warnings={() => [
        entry && !shown && t("The current value is too large to edit, or compressed. Saving replaces it."),
      ]}
    >
      {!entry && <Input label="Key" name="key" required />}
      <TextArea
        label="Value"
        name="text"
        rows={6}
        defaultValue={text ?? shown?.base64}
        onInput={() => setTypedAsBase64(isBase64)}
      />
      <Check name="isBase64" label={t("The value is written in Base64")} checked={isBase64} />
      <Input label="Time to live in seconds" name="ttlMs" placeholder={t("none")} defaultValue={secondsLeft} />
      {entry ? <Unchanged {...entry} /> : <Check name="absent" label={t("Only if the key is absent")} checked />}
    </ChangeForm>
  );
}

const Unchanged = ({ version }: Entry) => (
  <small>{t("Only if the key still has version {version}.", { version })}</small>
);

const DeleteKey = ({ table, entry }: { table: string; entry: Entry }) => (
  <ChangeForm
    action="delete-key"
    label="Delete"
    done={t("The key was deleted.")}
    request={() => ({ table, key: entry.key, ifVersion: entry.version })}
    danger
  >
    <pre>{visible(entry.key)}</pre>
    <BodyPreview body={entry.value} />
    <Unchanged {...entry} />
  </ChangeForm>
);
