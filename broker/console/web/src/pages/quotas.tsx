import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import type { Quota, QuotaUsage, RingQuota } from "../api/action-types";
import { EVERY_MS, useApi, useMay } from "../api/hooks";
import type { Page } from "../api/types";
import { Basis } from "../components/basis";
import { Action, ChangeForm, Create } from "../components/change";
import { Input, Search, Select, useSettled } from "../components/controls";
import { Buttons } from "../components/dialog";
import { Card, Facts, Heading, Loaded, Notice } from "../components/layout";
import { column, figure, PagedTable, paging } from "../components/table";
import { bytes, count, exactBytes } from "../format";
import { t } from "../i18n/text";
import { currentRoute } from "../route";
import type { Values } from "../typed";

const KINDS = { user: "User", topic: "Topic", group: "Group" } as const;
const RATES = [
  { field: "messagesIn", label: "Messages in", format: count, sent: true },
  { field: "bytesIn", label: "Bytes in", format: bytes, sent: true },
  { field: "messagesOut", label: "Messages out", format: count, sent: false },
  { field: "bytesOut", label: "Bytes out", format: bytes, sent: false },
] as const;

const usage = ({ used, limit }: QuotaUsage, format: typeof count) =>
  limit == null ? format(used) : t("{used} of {limit}", { used: format(used), limit: format(limit) });

export function QuotasPage() {
  const search = useSettled((currentRoute().query.search ?? "").trim());
  const quotas = useApi<Page<RingQuota>>("quotas", { search, ...paging() }, EVERY_MS.lists);
  const mayChange = useMay("set-quota");
  return (
    <>
      <Heading title={t("Quotas")}>
        <Create action="set-quota" label="Set a quota">
          <QuotaForm />
        </Create>
      </Heading>
      <Card>
        <p class="muted">{t("Use and limits are per second. Each ring enforces a quota by itself.")}</p>
        <div class="row">
          <Search />
        </div>
        <Loaded from={quotas}>
          {(page) => (
            <PagedTable<RingQuota>
              label={t("Quotas")}
              page={page}
              id={({ ring, quota }) => `${quota.kind} ${quota.name} ${ring}`}
              columns={[
                column("Name", ({ quota }) => quota.name),
                column("Type", ({ quota }) => t(KINDS[quota.kind])),
                column("Ring", ({ ring }) => ring),
                ...RATES.map(({ field, label, format }) =>
                  figure<RingQuota>(label, ({ quota }) => usage(quota[field], format)),
                ),
                figure("Delayed requests", ({ quota }) => count(quota.delayed)),
                figure("Refused requests", ({ quota }) => count(quota.refused)),
                ...(mayChange ? [figure<RingQuota>("Change", (row) => <QuotaActions row={row} />)] : []),
              ]}
            />
          )}
        </Loaded>
      </Card>
    </>
  );
}

function QuotaActions({ row: { ring, quota } }: { row: RingQuota }) {
  const { kind, name } = quota;
  const current = (form: (found?: Quota) => Children) => (
    <Basis<Page<RingQuota>> path="quotas" query={{ kind, name }} fallback={<Buttons />}>
      {({ items }) => form((items.find((item) => item.ring === ring) ?? items[0])?.quota)}
    </Basis>
  );
  return (
    <div class="row end unwrapped">
      <Action action="set-quota" label="Change" title={t("Change {name}", { name })}>
        {current((found) => (
          <QuotaForm quota={quota} limits={limitsOf(found)} />
        ))}
      </Action>
      <Action action="delete-quota" label="Delete" title={t("Delete the quota of {name}", { name })} danger>
        {current(
          (found) =>
            found && (
              <ChangeForm
                action="delete-quota"
                label="Delete"
                done={t("The quota was deleted.")}
                request={() => ({ kind, name })}
                danger
              >
                <Notice tone="warn">{t("The limits of {name} are lifted in all rings.", { name })}</Notice>
                <Facts items={RATES.map(({ field, label }) => [t(label), limitsOf(found)[field] || t("none")])} />
              </ChangeForm>
            ),
        )}
      </Action>
    </div>
  );
}

type Limits = Record<string, string>;

/** Returns the limits of a quota as a user would type them. One that has been deleted has none. */
const limitsOf = (quota?: Quota): Limits =>
  Object.fromEntries(
    RATES.map(({ field, format }) => {
      const limit = quota?.[field].limit;
      return [field, limit == null ? "" : (format === bytes ? exactBytes : String)(limit)];
    }),
  );

function QuotaForm({ quota, limits }: { quota?: Quota; limits?: Limits }) {
  const [kind, setKind] = useState<string>(quota?.kind ?? "topic");
  const rates = RATES.filter(({ sent }) => !sent || kind !== "group");
  // A form that starts empty does not show the limits that exist, so it lifts none of them.
  const ifEmpty = quota ? "unlimited" : undefined;
  const request = (values: Values) => ({
    kind,
    name: values.name?.trim(),
    ...Object.fromEntries(rates.map(({ field }) => [field, values[field]?.trim() || ifEmpty])),
  });
  return (
    <ChangeForm action="set-quota" label="Save" done={t("The quota was saved.")} request={request}>
      <div class="fields">
        {!quota && (
          <Select
            label="Type"
            name="kind"
            value={kind}
            options={Object.entries(KINDS).map(([value, text]) => [value, t(text)])}
            onChange={setKind}
          />
        )}
        <Input label="Name" name="name" defaultValue={quota?.name} readOnly={Boolean(quota)} required wide />
      </div>
      <fieldset class="fields" name="limits">
        <legend>{t("Limits")}</legend>
        {rates.map(({ field, label }) => (
          <Input key={field} label={label} name={field} defaultValue={limits?.[field]} />
        ))}
      </fieldset>
      <small>{t("Each limit is per second, and is set in all rings. Bytes may have a unit, as in 10MiB.")}</small>
    </ChangeForm>
  );
}
