import { type ComponentChildren as Children, createContext, Fragment } from "preact";
import { useCallback, useContext, useLayoutEffect, useState } from "preact/hooks";
import { ApiError, get, send, url } from "../api/client";
import { CHANGED, EVERY_MS, FROZEN, isOutage, type Resource, useResource } from "../api/hooks";
import type { ApiResponse } from "../api/types";
import { isOutdated } from "../i18n/text";
import type { Query } from "../route";
import { Loaded } from "./layout";

/** A response that a dialog shows. It has no version while it loads, or if the user may not read it. */
interface Read {
  version?: string;
  loading: boolean;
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
  const loading = read.loading || failed;
  const version = read.response?.version;
  useLayoutEffect(() => register({ version, loading, counts }), [register, version, loading, counts]);
  return read;
}

interface BasisProps<T> {
  path: string;
  query: Query;
  counts?: boolean;
  /** What is shown below the reason if there is no response. */
  fallback?: Children;
  children: (data: T, response: ApiResponse<T>) => Children;
}

/** Shows something that the dialog's change depends on. If that turns out to have changed, its fields start anew. */
export function Basis<T>({ path, query, counts, fallback, children }: BasisProps<T>) {
  const read = useBasis<T>(path, query, counts);
  const { response } = read;
  return (
    <>
      <Loaded from={read}>
        {(data, at) => <Fragment key={response?.version ?? at}>{response && children(data, response)}</Fragment>}
      </Loaded>
      {!response && fallback}
    </>
  );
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
