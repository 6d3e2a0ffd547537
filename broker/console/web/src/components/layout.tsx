import { CircleAlert, CircleCheck, CircleHelp, Info, TriangleAlert } from "lucide-preact";
import { type ComponentChildren as Children, createContext } from "preact";
import { useEffect } from "preact/hooks";
import { ApiError, explain, hasStatus } from "../api/client";
import type { Resource } from "../api/hooks";
import { dateTime } from "../format";
import { type Phrase, say, t } from "../i18n/text";
import { lastAddress } from "../place";

const ICONS = { good: CircleCheck, warn: TriangleAlert, bad: CircleAlert, info: Info, neutral: CircleHelp };

export type Tone = keyof typeof ICONS;

interface HeadingProps {
  title: string;
  /** The list that the page belongs to, which is shown as the user has left it. */
  parent?: [title: Phrase, path: string[], query?: Record<string, string>];
  /** The page's subject. One that does not exist has no actions. */
  subject?: Resource<unknown>;
  children?: Children;
}

export function Heading({ title, parent, subject, children }: HeadingProps) {
  const exists = !subject || (Boolean(subject.response ?? subject.error) && !hasStatus(subject.error, 404));
  useEffect(() => {
    document.title = `${title} · RingMQ`;
  }, [title]);
  return (
    <div class="row spread">
      <div>
        {parent && <a href={lastAddress(parent[1], parent[2])}>{t(parent[0])}</a>}
        <h1>{title}</h1>
      </div>
      <div class="row">{exists && children}</div>
    </div>
  );
}

export function Card({ title, aside, children }: { title?: string; aside?: Children; children: Children }) {
  return (
    <section class="card stack" aria-label={title}>
      {title && (
        <div class="row spread">
          <h2>{title}</h2>
          <div class="row">{aside}</div>
        </div>
      )}
      {children}
    </section>
  );
}

export const Badge = ({ tone, children }: { tone: Tone; children: Children }) => (
  <span class={`badge ${tone}`}>{children}</span>
);

export const Empty = ({ children }: { children: Children }) => <p class="empty">{children}</p>;

/** A notice. If it has a role, screen readers announce it and each change to it. */
export function Notice({ tone, role, children }: { tone: Tone; role?: "alert" | "status"; children: Children }) {
  const Icon = ICONS[tone];
  return (
    <div class={`notice ${tone}`} role={role}>
      <Icon />
      <div>{children}</div>
    </div>
  );
}

export const Problem = ({ error }: { error: unknown }) =>
  error ? (
    <Notice tone="bad" role="alert">
      {explain(error)}
    </Notice>
  ) : null;

/** A bar that illustrates the number next to it. */
export const Bar = ({ share, tone }: { share: number; tone: Tone }) => (
  <span class={`bar ${tone}`} aria-hidden="true">
    <span style={{ width: `${Math.min(1, share) * 100}%` }} />
  </span>
);

type Fact = [name: string, value: Children];

export function Facts({ items, large }: { items: Fact[]; large?: boolean }) {
  return (
    <dl class={large ? "stats" : "facts"}>
      {items.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** True if a ring is missing from the displayed response, so that an empty list may be incomplete. */
export const LacksRingContext = createContext(false);

/** Shows a response and its missing parts, or the reason why there is no response. */
export function Loaded<T>({ from, children }: { from: Resource<T>; children: (data: T, at: number) => Children }) {
  const { response, error, loading } = from;
  // It is not an error if the user may not see a part of a page.
  if (!response && error instanceof ApiError && error.status === 403)
    return (
      <Notice tone="info" role="alert">
        {explain(error)}
      </Notice>
    );
  if (!response)
    return error ? (
      <Problem error={error} />
    ) : (
      <p class="empty" aria-busy="true">
        {t("Loading…")}
      </p>
    );
  return (
    <>
      {error ? (
        <Notice tone="bad" role="alert">
          {explain(error)} {t("What you see is from {time}.", { time: dateTime(response.at) })}
        </Notice>
      ) : null}
      {response.missing.length > 0 && (
        <div class="inset">
          <Notice tone="warn" role="status">
            <strong>{t("This page is incomplete.")}</strong> {response.missing.map(say).join(" · ")}
          </Notice>
        </div>
      )}
      <div class={error ? "stack stale" : "stack"} aria-busy={loading}>
        <LacksRingContext.Provider value={response.missing.some(({ code }) => code === "ring-silent")}>
          {children(response.data, response.at)}
        </LacksRingContext.Provider>
      </div>
    </>
  );
}
