/** The values of a form by field name. An unchecked box is absent. */
export type Values = Record<string, string | undefined>;

/** Splits user input at spaces and commas. */
export const words = (text = "") => text.split(/[\s,，]+/).filter(Boolean);

/** Adds the unit to a bare number. The server parses durations, so other text passes unchanged. */
export const secondsByDefault = (text = "") => (/\p{L}/u.test(text) ? text : text.trim() && `${text}s`) || undefined;

/** Parses lines of `name=value`. Returns null if a line is malformed or a name is repeated. */
export function pairs(text = ""): Record<string, string> | null {
  const entries = text
    .split(/\r?\n/)
    .filter((line) => line.trim())
    .map((line) => /^([^=]*)=(.*)$/.exec(line) ?? [])
    .map(([, name = "", value = ""]) => [name.trim(), value.trim()] as const);
  const usable = entries.every(([name, value]) => name && value) && new Map(entries).size === entries.length;
  return usable ? Object.fromEntries(entries) : null;
}

/** Returns only the edited values, so that rings keep any differences in the other settings. */
export const edited = <T extends object>(before: T, after: Partial<T>) =>
  Object.fromEntries(Object.entries(after).filter(([name, value]) => value !== before[name as keyof T]));

/** Returns random hexadecimal digits. `crypto.randomUUID` would need TLS. */
export const randomHex = () =>
  [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, "0")).join("");

/** Returns a resource as the rings spell it, such as `Topic:orders` for `topic: orders`. */
export const canonicalResource = (text = "") =>
  text.trim().replace(/^(\w)(\w*):\s*/, (_, first, rest) => `${first.toUpperCase()}${rest.toLowerCase()}:`);
