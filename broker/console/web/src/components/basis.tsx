import { type ComponentChildren as Children, createContext } from "preact";
import { useCallback, useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ApiError, get, hasStatus, send, url } from "../api/client";
import { CHANGED, EVERY_MS, FROZEN, isOutage, type Resource, useResource } from "../api/hooks";
import type { ApiResponse } from "../api/types";
import { isOutdated, t } from "../i18n/text";
import type { Query } from "../route";
import { Loaded, Notice, Problem } from "./layout";

/** A response that a dialog shows. It has no version while it loads, or if the user may not read it. */
interface Read {
  version?: string;
  /** Whether the change must not be made: the response is still to come, or its subject does not exist. */
  blocks: boolean;
  /** Whether it counts messages, and so never rests under traffic. */
  counts: boolean;
}

interface Bases {
  reads: Read[];
  /** The number of changes that the server has refused as outdated. */
  refusals: number;
  /** The refusal of the last attempt, if it was one of those. */
  outdated?: ApiError;
  register: (read: Read) => () => void;
  attempted: (outdated?: ApiError) => void;
}

const BasesContext = createContext<Bases | null>(null);
export const useBases = () => useContext(BasesContext) as Bases;

/**
 * Collects the responses that a dialog shows. Its change carries their versions, and the server refuses it if one is outdated.
 * The dialog then reads all of them again.
 */
export function BasesProvider({ children }: { children: Children }) {
  const [reads, setReads] = useState<Read[]>([]);
  const [attempts, setAttempts] = useState<Pick<Bases, "refusals" | "outdated">>({ refusals: 0 });
  const register = useCallback((read: Read) => {
    setReads((all) => [...all, read]);
    return () => setReads((all) => all.filter((other) => other !== read));
  }, []);
  const attempted = (outdated?: ApiError) =>
    setAttempts(({ refusals }) => ({ refusals: refusals + (outdated ? 1 : 0), outdated }));
  return <BasesContext.Provider value={{ reads, ...attempts, register, attempted }}>{children}</BasesContext.Provider>;
}

/** Reads something that the dialog's change depends on. */
export function useBasis<T>(path: string, query: Query, counts = false): Resource<T> {
  const { refusals, register } = useBases();
  const [retries, setRetries] = useState(0);
  const target = `${url(path, query)}#${refusals}.${retries}`;
  const read = useResource(
    useCallback((signal) => get<T>(target, signal), [target]),
    FROZEN,
  );
  // Without a response the change would be neither previewed nor checked, so it waits for one.
  const failed = !read.loading && isOutage(read.error);
  useLayoutEffect(() => {
    const timer = failed ? setTimeout(() => setRetries((n) => n + 1), EVERY_MS.lists) : undefined;
    return () => clearTimeout(timer);
  }, [failed]);
  const blocks = read.loading || failed || hasStatus(read.error, 404);
  const version = read.response?.version;
  useLayoutEffect(() => register({ version, blocks, counts }), [register, version, blocks, counts]);
  return read;
}

interface BasisProps<T> {
  path: string;
  query: Query;
  counts?: boolean;
  /** What is shown below the reason if there is no content. */
  fallback?: Children;
  /** Returns the content, or undefined if the response lacks the dialog's subject. */
  children: (data: T, response: ApiResponse<T>) => Children;
}

/**
 * Shows something that the dialog's change depends on. The content stays mounted when it is read again, even if that fails, so
 * its fields keep what the user has typed, and the others take the new values.
 */
export function Basis<T>({ path, query, counts, fallback, children }: BasisProps<T>) {
  const read = useBasis<T>(path, query, counts);
  const target = url(path, query);
  const last = useRef<{ target: string; response: ApiResponse<T> }>(undefined);
  if (read.response && !read.loading) last.current = { target, response: read.response };
  const response = read.response ?? (last.current?.target === target ? last.current.response : undefined);
  const content = response && children(response.data, response);
  return (
    <>
      <Loaded from={{ ...read, response }}>{() => content ?? <Gone />}</Loaded>
      {content == null && fallback}
    </>
  );
}

const Gone = () => (
  <Notice tone="warn" role="alert">
    {t("This has been removed meanwhile, so there is nothing to do.")}
  </Notice>
);

/** Lets the dialog's change depend on a response that it does not show. It says why there is none, unless it is forbidden. */
export function Existing({ path, query }: { path: string; query: Query }) {
  const { error } = useBasis(path, query);
  return error && !hasStatus(error, 403) ? <Problem error={error} /> : null;
}

/**
 * Returns the function that posts the dialog's action, after which the page reloads. `checked` selects the responses that must
 * still be true.
 */
export function usePost() {
  const { reads, attempted } = useBases();
  return async <T,>(action: string, request: object, checked: (read: Read) => boolean = () => true) => {
    const versions = reads.filter(checked).flatMap(({ version }) => version ?? []);
    attempted();
    try {
      const ifUnchanged = versions.length > 0 ? versions : undefined;
      return (await send<T>("POST", `actions/${action}`, { ...request, ifUnchanged })).data;
    } catch (error) {
      if (error instanceof ApiError && error.reason && isOutdated(error.reason)) attempted(error);
      throw error;
    } finally {
      dispatchEvent(new Event(CHANGED));
    }
  };
}
