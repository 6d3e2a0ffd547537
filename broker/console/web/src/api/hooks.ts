import { createContext } from "preact";
import { useCallback, useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "../i18n/text";
import type { Query } from "../route";
import { ApiError, EXPLANATION_TIMEOUT_MS, endsSession, explain, get, lacksRight, url } from "./client";
import type { ApiResponse, Session } from "./types";

export const EVERY_MS = { rings: 500, statistics: 1_000, lists: 3_000, surveys: 5_000, verdicts: 15_000 } as const;

/** In place of an interval: loads once, and again after each change that the user makes. */
export const ONCE = 0;
/** In place of an interval: keeps the first response, whatever happens. */
export const FROZEN = -1;

/** The routes that the user may use on the subject of the page, such as `POST send`; null while they load. */
export const RoutesContext = createContext<string[] | null>(null);

/** Returns whether the user may use a route on the subject of the page, or undefined until that is known. */
export const useMay = (route: string, method = "POST") =>
  useContext(RoutesContext)?.includes(`${method} ${route.replace(/^actions\//, "")}`);

export const SessionContext = createContext<Session | null>(null);

export const useSession = () => useContext(SessionContext) as Session;

/** True while the user has paused automatic updates. */
export const PausedContext = createContext(false);

/** The window event that follows a change and makes all views reload immediately. */
export const CHANGED = "ringmq-changed";

/**
 * The state of a request. If both a response and an error are set, the response is the last one received, and is stale.
 */
export interface Resource<T> {
  response?: ApiResponse<T>;
  error?: unknown;
  /** True if the query has changed and the data still belongs to the previous query. */
  loading: boolean;
}

type Load<T> = (signal: AbortSignal) => Promise<ApiResponse<T>>;

/** The last response stays visible during an outage, but not once the resource is deleted or forbidden. */
export const isOutage = (error: unknown) => error instanceof ApiError && (error.status === null || error.status >= 500);

/**
 * Loads now, and again `everyMs` after each response, so a view never has two requests in flight. A hidden tab sends no
 * requests, and one for which the user lacks a right is not repeated until something changes.
 */
export function useResource<T>(load: Load<T>, everyMs: number): Resource<T> {
  const [state, setState] = useState<{ of?: Load<T>; response?: ApiResponse<T>; error?: unknown }>({});
  const pauseMs = useContext(PausedContext) ? Math.min(ONCE, everyMs) : everyMs;
  useLayoutEffect(() => {
    let ended = new AbortController();
    let timer: number | undefined;
    function stop() {
      ended.abort();
      clearTimeout(timer);
    }
    function reload() {
      stop();
      ended = new AbortController();
      ask();
    }
    function schedule() {
      if (pauseMs > 0) timer = window.setTimeout(() => (document.hidden ? schedule() : ask()), pauseMs);
    }
    async function ask() {
      const { signal } = ended;
      const result = await load(signal).then(
        (response) => ({ response, error: undefined }),
        (error: unknown) => ({ error }),
      );
      if (signal.aborted) return;
      setState((last) => ({
        of: load,
        response: last.of === load && isOutage(result.error) ? last.response : undefined,
        ...result,
      }));
      if (!lacksRight(result.error)) schedule();
    }
    ask();
    if (pauseMs !== FROZEN) addEventListener(CHANGED, reload);
    return () => {
      removeEventListener(CHANGED, reload);
      stop();
    };
  }, [load, pauseMs]);
  return { response: state.response, error: state.error, loading: state.of !== load };
}

export function useApi<T>(path: string, query: Query, everyMs: number, timeoutMs?: number): Resource<T> {
  const target = url(path, query);
  return useResource(
    useCallback((signal) => get<T>(target, signal, timeoutMs), [target, timeoutMs]),
    everyMs,
  );
}

/** Like {@link useApi}, for a part of a page that is hidden if it is forbidden. The node is not asked then. */
export function useOffered<T>(path: string, query: Query, everyMs: number, timeoutMs?: number): Resource<T> {
  const target = url(path, query);
  const offered = useMay(path, "GET");
  const load = useCallback<Load<T>>(
    (signal) => (offered ? get<T>(target, signal, timeoutMs) : new Promise(() => {})),
    [offered, target, timeoutMs],
  );
  const resource = useResource(load, everyMs);
  return offered === false ? { error: new ApiError("GET", 403, null), loading: false } : resource;
}

export const useExplanation = <T>(path: string, query: Query, everyMs: number) =>
  useApi<T>(path, query, everyMs, EXPLANATION_TIMEOUT_MS);

export const useRingNames = () => useApi<string[]>("ring/names", {}, ONCE).response?.data ?? [];

export const EnclosingDialogContext = createContext<{ title: string; isOpen: () => boolean } | null>(null);

/** The window event for an action that has failed, wholly or in part, after its dialog was closed. */
export const LATE_FAILURE = "ringmq-late-failure";

export interface LateFailure {
  title: string;
  user: Session["user"];
  /** The page on which the action was started. */
  address: string;
  startedAt: number;
  errors: string[];
}

/**
 * Tracks an action that a button starts. A failure keeps the result of the previous run. If the action can succeed in
 * part, `errorsOf` must describe the parts that have failed.
 */
export function useAction<T>(errorsOf: (result: T) => string[] = () => []) {
  const [state, setState] = useState<{ running?: boolean; result?: T; error?: unknown }>({});
  const session = useContext(SessionContext);
  const dialog = useContext(EnclosingDialogContext);
  const unmounted = useRef(false);
  useLayoutEffect(
    () => () => {
      unmounted.current = true;
    },
    [],
  );
  // The browser queues the close event, so the content of a closed dialog stays mounted for a moment.
  const isClosed = () => unmounted.current || dialog?.isOpen() === false;
  async function run(action: () => Promise<T>) {
    if (state.running) return;
    const origin = { address: location.hash, startedAt: Date.now() };
    function reportIfClosed(errors: string[]) {
      if (!dialog || !session || !isClosed() || errors.length === 0) return;
      const detail = { ...origin, title: dialog.title, user: session.user, errors };
      dispatchEvent(new CustomEvent<LateFailure>(LATE_FAILURE, { detail }));
    }
    setState({ running: true, result: state.result });
    try {
      const result = await action();
      setState({ result });
      reportIfClosed(errorsOf(result));
    } catch (error) {
      setState({ error, result: state.result });
      // The user reads this after the next login, when the node's advice to log in is out of date.
      reportIfClosed([
        endsSession(error) ? t("The request was refused because the session had ended.") : explain(error),
      ]);
    }
  }
  return { ...state, run, isClosed };
}
