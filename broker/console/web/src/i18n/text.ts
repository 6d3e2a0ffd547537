import type { Text } from "../api/types";
import { zh } from "./zh";
import { zhByCode, zhDetails, zhDuration, zhExplanations, zhKinds } from "./zh-api";

export type Language = "en" | "zh-CN";

/** An English text. It is its own key, so a text without a translation does not compile. */
export type Phrase = keyof typeof zh;

let current: Language = "en";

export const language = () => current;

export function setLanguage(chosen: Language) {
  current = chosen;
}

type Values = Record<string, string | number | null>;

const fill = (pattern: string, values: Values) =>
  pattern.replace(/\{(\w+)\}/g, (_, name) => String(values[name] ?? t("unknown")));

/** Translates a phrase into the user's language, and replaces each `{name}` with its value. */
export function t(phrase: Phrase, values: Values = {}): string {
  return fill(current === "en" ? phrase : zh[phrase], values);
}

/** The arguments whose values are durations. */
const DURATIONS = ["age", "remaining", "difference"];

/**
 * Translates a message of the API into the user's language. A message with a code from a later release stays English.
 */
export function say({ code, args, text }: Text): string {
  const pattern = current === "en" ? undefined : (zhByCode[code] ?? zhExplanations[code]);
  const kind = zhKinds[args.kind ?? ""] ?? args.kind ?? null;
  const detail = zhDetails.get(args.detail ?? "") ?? args.detail ?? null;
  const durations = DURATIONS.map((name) => [name, zhDuration(args[name] ?? "")]);
  return pattern ? fill(pattern, { ...args, ...Object.fromEntries(durations), kind, detail }) : text;
}

/** The phrase for a value of the API, such as a role; the value itself if there is none. */
export function named(phrases: Record<string, Phrase>, value: string | null): string {
  const phrase = value === null ? "unknown" : phrases[value];
  return phrase ? t(phrase) : String(value);
}
