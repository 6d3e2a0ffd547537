import { useLayoutEffect, useRef } from "preact/hooks";
import { currentRoute, href, pageId, parseRoute } from "./route";

/** How long a page may take to grow to the height that it had. */
const RESTORE_MS = 5_000;
const REMEMBERED_PAGES = 20;
const VISITS = "ringmq.visits";

/** Returns the latest address of each of the last pages in this tab, newest first. A browser may forbid storage. */
function visits(): string[] {
  try {
    return JSON.parse(sessionStorage.getItem(VISITS) ?? "[]");
  } catch {
    return [];
  }
}

function rememberVisit() {
  const { path, query } = currentRoute();
  const others = visits().filter((visit) => pageId(parseRoute(visit)) !== pageId({ path, query }));
  const latest = [href(path, { ...query, create: null }), ...others].slice(0, REMEMBERED_PAGES);
  try {
    sessionStorage.setItem(VISITS, JSON.stringify(latest));
  } catch {
    return; // links to a list then lead to its start
  }
}

/** Returns the address of a list as the user has left it, if that has these parameters, and otherwise its start. */
export function lastAddress(path: string[], query: Record<string, string> = {}): string {
  const last = visits().find((visit) => pageId(parseRoute(visit)) === href(path));
  const fits = last && Object.entries(query).every(([name, value]) => parseRoute(last).query[name] === value);
  return fits ? last : href(path, query);
}

/** Scrolls to a position once the page is long enough. The user's own input ends the attempt, as does the result's `abort`. */
function scrollWhenLoaded(top: number): AbortController {
  const attempt = new AbortController();
  const end = () => attempt.abort();
  const growth = new ResizeObserver(() => {
    scrollTo(0, top);
    if (scrollY >= top - 1) end();
  });
  growth.observe(document.body);
  attempt.signal.addEventListener("abort", () => growth.disconnect());
  setTimeout(end, RESTORE_MS);
  for (const input of ["wheel", "touchmove", "keydown", "pointerdown"])
    addEventListener(input, end, { signal: attempt.signal });
  return attempt;
}

/** Starts a new page at its top. Back and reload return to the position that is kept in the entry of the history. */
export function usePlace(address: string) {
  const restoring = useRef<AbortController>(undefined);
  const page = useRef("");
  useLayoutEffect(() => {
    const unmounted = new AbortController();
    function save() {
      if (restoring.current?.signal.aborted !== false) history.replaceState({ top: scrollY }, "");
    }
    history.scrollRestoration = "manual";
    for (const event of ["scrollend", "click"])
      addEventListener(event, save, { capture: true, signal: unmounted.signal });
    return () => unmounted.abort();
  }, []);
  useLayoutEffect(() => {
    const left = page.current;
    page.current = pageId(parseRoute(address));
    rememberVisit();
    if (history.state) restoring.current = scrollWhenLoaded(history.state.top);
    else if (left !== page.current) scrollTo(0, 0);
    return () => restoring.current?.abort();
  }, [address]);
}
