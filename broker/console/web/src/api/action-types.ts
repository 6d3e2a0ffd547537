import type { Message, Text, Waiting } from "./types";

export interface Change {
  done: boolean;
  rings: { ring: string; error: Text | null }[];
}

export interface TopicConfig {
  ring: string;
  readQueues: number;
  writeQueues: number;
  readable: boolean;
  writable: boolean;
  deduplication: boolean;
  attributes: Record<string, string>;
}

export interface GroupConfig {
  ring: string;
  maxRetries: number;
  consume: boolean;
  broadcast: boolean;
}

export interface Sent {
  ring: string;
  position: string;
  id: string;
  queue: number;
  offset: string | null;
  dueAt: number | null;
}

export interface Matches {
  items: Waiting[];
  resumeAt: number | null;
  cursor: string | null;
}

export interface Held {
  waiting: Waiting;
  message: Message;
}

export interface Progress extends Change {
  until: number;
  handled: number;
  remaining: number | null;
}

export interface User {
  name: string;
  superUser: boolean;
  enabled: boolean;
  rings: string[];
  differs: boolean;
}

export interface Policy {
  resource: string;
  actions: string[];
  sources: string[];
  decision: string;
  type: string;
  rings: string[];
}

export interface UserDetails {
  user: User;
  policies: Policy[];
}

export interface QuotaUsage {
  limit?: number | null;
  used: number;
}

export interface Quota {
  kind: "user" | "topic" | "group";
  name: string;
  messagesIn: QuotaUsage;
  bytesIn: QuotaUsage;
  messagesOut: QuotaUsage;
  bytesOut: QuotaUsage;
  delayed: number;
  refused: number;
}

export interface RingQuota {
  ring: string;
  quota: Quota;
}

export interface Backlog {
  topic: string;
  group: string;
  state: "broadcasting" | "connected" | "stopped" | "expired" | "dead-letters" | "unread";
  messages: number;
}

/** The unconsumed messages that a deletion or change drops, largest first. */
export interface Backlogs {
  items: Backlog[];
  total: number;
  unknownRings: string[];
  byAge: boolean;
}
