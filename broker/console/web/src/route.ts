import { useEffect, useState } from "preact/hooks";

export type Query = Record<string, string | number | boolean | null | undefined>;

/** The URL fragment determines all that a page shows, so every view can be bookmarked and shared. */
export interface Route {
  path: string[];
  query: Record<string, string>;
}

/** Builds an address from names and parameters, and escapes each of them. Empty parameters are omitted. */
export function address(path: string[], query: Query = {}): string {
  const given = Object.entries(query).filter(([, value]) => value != null && value !== "" && value !== false);
  const search = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
  return path.map(encodeURIComponent).join("/") + (search && `?${search}`);
}

export const href = (path: string[], query?: Query) => `#/${address(path, query)}`;

export function parseRoute(hash: string): Route {
  const [path = "", ...search] = hash.replace(/^#/, "").split("?");
  return {
    path: path.split("/").filter(Boolean).map(decode),
    query: Object.fromEntries(new URLSearchParams(search.join("?"))),
  };
}

function decode(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    return name; // typed without escapes, such as %DLQ%billing
  }
}

export const currentRoute = () => parseRoute(location.hash);

/** The parameters that select the subject of a details page, by section. All others only filter or sort a page. */
const SUBJECT_PARAMETERS = new Map([
  ["tables", ["key"]],
  ["messages", ["ring", "position"]],
  ["timers", ["ring", "position"]],
  ["transactions", ["ring", "position"]],
]);

/** Identifies the page of a route. A page keeps its state and its dialog until this value changes. */
export function pageId({ path, query }: Route): string {
  const [section = "", name] = path;
  const parameters = (name && SUBJECT_PARAMETERS.get(section)) || [];
  return href(path, Object.fromEntries(parameters.map((parameter) => [parameter, query[parameter]])));
}

/** Changes parameters of the current page without adding an entry to the browser's history. */
export function changeQuery(changes: Query) {
  const { path, query } = currentRoute();
  location.replace(href(path, { ...query, ...changes }));
}

/** The parameters that name a page of a list whose cursor is opaque, and the pages before it. */
const CURSORS = { after: null, before: null };

/** Changes what a list shows, and returns to its first page. */
export const changeFilter = (changes: Query) => changeQuery({ offset: null, ...CURSORS, ...changes });

/** Identifies what a route's list shows, on any of its pages. */
export const filterId = ({ path, query }: Route) => href(path, { ...query, ...CURSORS });

/** Re-renders the root component when the address changes. */
export function useRoute(): Route {
  const [, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = () => setHash(location.hash);
    follow();
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return currentRoute();
}
