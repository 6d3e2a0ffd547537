import type { Text } from "../api/types";
import { enReasons, zhReasons } from "./reasons";
import { zh } from "./zh";
import { zhByCode, zhDuration, zhExplanations, zhKinds } from "./zh-api";
import { zhSettings } from "./zh-settings";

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

const UNITS: Record<string, [ms: number, short: Phrase, name: Phrase]> = {
  days: [86_400_000, "{n} d", "days"],
  hours: [3_600_000, "{n} h", "hours"],
  minutes: [60_000, "{n} min", "minutes"],
  seconds: [1_000, "{n} s", "seconds"],
};

/** Words a duration in the largest unit that keeps it exact, and otherwise in seconds. */
function exactDuration(ms: number): string {
  const [length, phrase] = Object.values(UNITS).find(([length]) => ms >= length && ms % length === 0) ?? [
    1_000,
    "{n} s",
  ];
  return t(phrase, { n: ms / length });
}

/** Words the `detail` of a message by its `reason`. A detail without a known reason stays English. */
function detailOf(args: Text["args"]): string | null {
  const pattern = (current === "en" ? enReasons : zhReasons)[args.reason ?? ""];
  if (!pattern) return args.detail ?? null;
  const unit = UNITS[args.unit ?? ""];
  const inUnit = (value?: string) => exactDuration(Number(value) * (unit?.[0] ?? 1));
  return fill(pattern, {
    ...args,
    ...(args.reason === "duration-range" && { min: inUnit(args.min), max: inUnit(args.max) }),
    maxMs: inUnit(args.maxMs),
    unit: unit ? t(unit[2]) : "",
    actions: args.actions?.replaceAll(" or ", " / ") ?? null,
  });
}

/** Returns whether a change was refused because what its dialog shows is no longer true. */
export const isOutdated = ({ code, args }: Text) =>
  code === "changed" || (code === "conflict" && args.expected !== "0");

/** Words the refusal of a request in the terms of its form. `label` is that of the field that has caused it. */
export function sayRefusal(refusal: Text, label?: string): string {
  if (isOutdated(refusal)) return t("Nothing was done, because things have changed. This is what is true now.");
  if (refusal.code === "conflict") return t("The key {key} already exists.", refusal.args);
  return label ? t("{label}: {detail}", { label, detail: detailOf(refusal.args) }) : say(refusal);
}

/** Describes a setting in the user's language. The English descriptions are those of the manual, in Markdown. */
export const meaningOf = ({ key, meaning }: { key: string; meaning: string }) =>
  (current === "en" ? undefined : zhSettings[key]) ??
  meaning.replace(/\[([^\]]+)\]\([^)]*\)/g, "$1").replaceAll("`", "");

/**
 * Translates a message of the API into the user's language. A message with a code from a later release stays English.
 */
export function say({ code, args, text }: Text): string {
  const pattern = current === "en" ? undefined : (zhByCode[code] ?? zhExplanations[code]);
  const kind = zhKinds[args.kind ?? ""] ?? args.kind ?? null;
  const detail = detailOf(args);
  const durations = DURATIONS.map((name) => [name, zhDuration(args[name] ?? "")]);
  if (pattern) return fill(pattern, { ...args, ...Object.fromEntries(durations), kind, detail });
  return current === "en" && args.detail ? text.replace(args.detail, () => detail ?? "") : text;
}

/** The phrase for a value of the API, such as a role; the value itself if there is none. */
export function named(phrases: Record<string, Phrase>, value: string | null): string {
  const phrase = value === null ? "unknown" : phrases[value];
  return phrase ? t(phrase) : String(value);
}
