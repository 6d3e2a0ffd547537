import { sayRefusal, t } from "../i18n/text";
import { address, type Query } from "../route";
import type { ApiResponse, Failure, Text } from "./types";

/** This is longer than a node's timeout for other nodes, so that the node can report which one is missing. */
const READ_TIMEOUT_MS = 8_000;
const ACTION_TIMEOUT_MS = 60_000;

/** An explanation asks in several rounds, and each may wait for a node or a client. */
export const EXPLANATION_TIMEOUT_MS = 60_000;

/** The server sends this status before the API sees the request, so the response has no message. */
const TOO_LARGE = 413;

/** With no reason, this status stands for any way in which a proxy asks for a new sign-in. */
const UNAUTHORIZED = 401;

/** Sent to the window when the node no longer knows the session. */
export const SESSION_ENDED = "ringmq-session-ended";

/** A failed request. It has no reason if the node did not respond. */
export class ApiError extends Error {
  constructor(
    readonly method: string,
    readonly status: number | null,
    readonly reason: Text | null,
  ) {
    super(reason?.text ?? "no response");
  }
}

export const hasStatus = (error: unknown, ...statuses: number[]) =>
  error instanceof ApiError && statuses.includes(error.status ?? 0);

/** Returns whether a request is refused until somebody changes the user's rights. */
export const lacksRight = (error: unknown) =>
  error instanceof ApiError && /^(lacks-right|(needs|only)-super-user)$/.test(error.reason?.args.reason ?? "");

export const endsSession = (error: unknown) =>
  error instanceof ApiError && ["login-required", "unknown-proxy-user"].includes(error.reason?.code ?? "");

/** Returns the label that the form on the screen has for a parameter, if it has one. */
function labelOf(parameter = ""): string | undefined {
  // A table's value is in the same field whichever way it is written.
  const name = CSS.escape(parameter.replace(/\..*/s, "").replace(/^base64$/, "text"));
  const field = (document.querySelector("dialog") ?? document).querySelector<HTMLInputElement>(`main [name="${name}"]`);
  return (field?.labels?.[0] ?? field?.querySelector("legend"))?.textContent ?? undefined;
}

export function explain(error: unknown): string {
  if (!(error instanceof ApiError)) return String(error);
  if (error.reason) return sayRefusal(error.reason, labelOf(error.reason.args.field));
  if (error.status === TOO_LARGE) return t("The console accepts requests of up to 128 KiB. Nothing was changed.");
  if (error.status === UNAUTHORIZED) return t("Your sign-in at the proxy has ended. Reload the page.");
  return error.method === "GET"
    ? t("The node that serves this console is not responding. You can open the console on any other node.")
    : t("There was no response, so the outcome is unknown. Check the current state before you retry.");
}

/** Returns a relative URL, so that the console also works below a path of a reverse proxy. */
export const url = (path: string, query?: Query) => `api/v1/${address(path.split("/"), query)}`;

async function exchange<T>(
  target: string,
  init: RequestInit,
  timeoutMs: number,
  read: (response: Response) => Promise<T>,
): Promise<T> {
  const method = init.method ?? "GET";
  const end = new AbortController();
  const abort = () => end.abort();
  const deadline = setTimeout(abort, timeoutMs);
  init.signal?.addEventListener("abort", abort);
  try {
    // Without this header the node would make the browser ask for a password, instead of the login page.
    const headers = { ...init.headers, "X-Requested-With": "RingMQ" };
    const response = await fetch(target, {
      ...init,
      headers,
      cache: "no-store",
      redirect: "manual",
      signal: end.signal,
    });
    if (response.ok) return await read(response);
    if (response.status === TOO_LARGE) throw new ApiError(method, TOO_LARGE, null);
    const { error }: Partial<Failure> = await response.json().catch(() => ({}));
    const needsSignIn = response.type === "opaqueredirect" || [UNAUTHORIZED, 403].includes(response.status);
    if (!error) throw new ApiError(method, needsSignIn ? UNAUTHORIZED : null, null);
    const refusal = new ApiError(method, response.status, error);
    if (endsSession(refusal)) dispatchEvent(new Event(SESSION_ENDED));
    throw refusal;
  } catch (error) {
    throw error instanceof ApiError ? error : new ApiError(method, null, null);
  } finally {
    clearTimeout(deadline);
    init.signal?.removeEventListener("abort", abort);
  }
}

export const get = <T>(target: string, signal: AbortSignal, timeoutMs = READ_TIMEOUT_MS) =>
  exchange<ApiResponse<T>>(target, { signal }, timeoutMs, (response) => response.json());

export function send<T>(method: "POST" | "DELETE", path: string, body?: object, signal?: AbortSignal) {
  const init = { method, signal, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  return exchange<ApiResponse<T>>(url(path), init, ACTION_TIMEOUT_MS, (response) => response.json());
}

/** Downloads a file from the API. If the file is partial, returns the position at which to continue. */
export const download = (target: string) =>
  exchange(target, {}, ACTION_TIMEOUT_MS, async (response) => {
    const name = response.headers.get("Content-Disposition")?.match(/filename="?([^";]+)/)?.[1] ?? "export";
    save(name, await response.blob());
    return { name, cursor: response.headers.get("RingMQ-Cursor") };
  });

export function save(name: string, content: BlobPart) {
  const link = document.createElement("a");
  link.download = name;
  link.href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), ACTION_TIMEOUT_MS);
}
