import type { Message } from "./types";

export interface TableSummary {
  name: string;
  ring: string;
  revision: string;
  keys: number;
  bytes: number;
}

export interface Entry {
  key: string;
  version: string;
  writtenAt: number;
  expiresAt: number | null;
  value: Message["body"];
}

/** A page of tables or keys; `next` is the parameter `after` of the following one. */
export interface Range<T> {
  items: T[];
  next: string | null;
}

export interface WatchEvent {
  kind: "begin" | "put" | "delete" | "ready";
  version: string;
  entry: Entry | null;
  reason: string | null;
}

export interface WatchEvents {
  events: WatchEvent[];
  cursor: string;
}
