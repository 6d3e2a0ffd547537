import { language, t } from "./i18n/text";

/**
 * A numeric value from the API. 64-bit numbers are strings, and an unknown value is null, which is never shown as 0.
 */
export type Figure = number | string | null | undefined;

const known = (format: (value: number | string) => string) => (value: Figure) =>
  value == null ? t("unknown") : format(value);

const decimal = (value: number) =>
  value.toLocaleString(
    language(),
    Math.abs(value) < 10 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 0 },
  );

const padded = (value: number, width = 2) => String(value).padStart(width, "0");

/** Leaves a number unformatted, for offsets and indexes that users copy. */
export const plain = known(String);

export const count = known((value) => (typeof value === "string" ? BigInt(value) : value).toLocaleString(language()));

export const rate = known((value) => t("{n}/s", { n: decimal(Math.round(Number(value) * 100) / 100) }));

export const percent = known((share) => `${Math.round(Number(share) * 100)}%`);

export const bytes = known((value) => {
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
  const power = Math.floor(Math.log2(Math.max(1, Number(value))) / 10);
  return `${decimal(Number(value) / 1024 ** power)} ${units[power]}`;
});

export const duration = known((value) => {
  const ms = Number(value);
  if (ms > 0 && ms < 1000) return t("{n} ms", { n: decimal(ms) });
  if (ms < 120_000) return t("{n} s", { n: decimal(ms / 1000) });
  if (ms < 7_200_000) return t("{n} min", { n: decimal(ms / 60_000) });
  if (ms < 172_800_000) return t("{n} h", { n: decimal(ms / 3_600_000) });
  return t("{n} d", { n: decimal(ms / 86_400_000) });
});

export const micros = known((value) => duration(Number(value) / 1000));

/** The time of day in the browser's zone, from milliseconds since 1970. */
export const clock = known((ms) => {
  const date = new Date(Number(ms));
  return `${padded(date.getHours())}:${padded(date.getMinutes())}:${padded(date.getSeconds())}`;
});

export const dateTime = known((ms) => {
  const date = new Date(Number(ms));
  return `${date.getFullYear()}-${padded(date.getMonth() + 1)}-${padded(date.getDate())} ${clock(ms)}`;
});

export const instant = known((ms) => `${dateTime(ms)}.${padded(Number(ms) % 1000, 3)}`);

/**
 * Returns the RocketMQ release for a protocol version. From 4.0.0 on, the versions enumerate each digit, and a snapshot
 * precedes each release.
 */
export function protocol(version: number): string {
  const [first, last] = [212, 611];
  if (version < first || version > last) return t("Version {n}", { n: version });
  return `RocketMQ ${[...String(400 + Math.floor((version - first) / 2))].join(".")}`;
}

/** Formats sixteen bytes per line: position, hex, and the printable characters. */
export function hexDump(data: Uint8Array): string {
  const lines = [];
  for (let at = 0; at < data.length; at += 16) {
    const row = [...data.subarray(at, at + 16)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, "0")).join(" ");
    const text = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : ".")).join("");
    lines.push(`${at.toString(16).padStart(8, "0")}  ${hex.padEnd(47)}  ${text}`);
  }
  return lines.join("\n");
}

/** Deeper levels are not indented further, so that the result stays in proportion to the text. */
const MAX_INDENT = 20;

/**
 * Indents JSON, or returns null for other text. It works on tokens, because parsing would round 64-bit numbers and drop
 * repeated keys.
 */
export function indentJson(text: string): string | null {
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  let depth = 0;
  const newLine = (change: number) => {
    depth += change;
    return `\n${"  ".repeat(Math.min(depth, MAX_INDENT))}`;
  };
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    if (token === ",") return token + newLine(0);
    return token === ":" ? ": " : token.trim();
  });
}

/** Returns a size in the largest unit that keeps it exact, as the server reads it. */
export function exactBytes(size: number): string {
  const power = [3, 2, 1].find((each) => size > 0 && size % 1024 ** each === 0) ?? 0;
  return `${size / 1024 ** power}${["", "KiB", "MiB", "GiB"][power]}`;
}

/** The server writes the longest retention as a number of days. */
export const period = <T extends string | null | undefined>(text: T) => (text === "36500d" ? "forever" : text);

/** Quotes a text whose white space or control characters could not be seen otherwise. */
export const visible = (text: string) =>
  /^$|^[\s"]|\s$|\s\s|[^\S ]|[\p{Cc}\p{Cf}]/u.test(text)
    ? JSON.stringify(text).replace(/[^\S ]|[\p{Cc}\p{Cf}]/gu, (hidden) => `\\u{${hidden.codePointAt(0)?.toString(16)}}`)
    : text;

/** The time zone in which the pages show and read times, such as `Asia/Shanghai`. */
export const timeZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;
