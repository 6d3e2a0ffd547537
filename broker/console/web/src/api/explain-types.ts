// The response types of the routes that explain groups, messages, topics and the cluster.

import type { Finding, Int64, Text, Time } from "./types";

/** A finding with its cure. */
export type Diagnosis = {
  severity: Finding["severity"];
  text: Text;
  cure: Text | null;
  command: string | null;
  discardCommand: string | null;
  blocker: { ring: string; topic: string; queue: number; offset: Int64 } | null;
  group: string | null;
  stack: string | null;
};

export type Explanation = {
  group: string;
  healthy: boolean;
  findings: Diagnosis[];
  lag: number | null;
  consumers: { id: string; address: string; user: string | null; language: string; queues: number }[];
  queues: {
    topic: string;
    ring: string;
    queue: number;
    offset: Int64;
    endOffset: Int64;
    lag: number;
    lagMs: number | null;
    inFlight: number | null;
    client: string | null;
  }[];
  totalQueues: number;
  unreachable: string[];
};

export type Checkup = { healthy: boolean; findings: Diagnosis[] };

export type Basis = "known" | "offset" | "filter" | "address" | "trace";
export type GroupState = {
  group: string;
  state: "waiting" | "filtered" | "in-flight" | "retrying" | "consumed" | "dead-letter" | "unknown";
  basis: Basis;
  failures: number;
  client: string | null;
  handled: boolean | null;
};
export type Story = {
  topic: string;
  ring: string;
  id: string | null;
  pending: boolean;
  events: { at: Time | null; basis: Basis; text: Text }[];
  groups: GroupState[];
  totalGroups: number;
  unreachable: string[];
};

export type Sender = {
  user: string | null;
  address: string;
  client: string | null;
  group: string | null;
  protocol: "remoting" | "grpc";
  perSecond: number;
  messages: number;
  bytes: number;
  idleMs: number;
};
export type Senders = { senders: Sender[]; more: boolean; unreachable: string[] };

export type LastHour = { points: { at: Time; perSecond: number; lag: number }[]; unreachable: string[] };

export type LiteTopic = {
  name: string;
  ring: string;
  start: number;
  end: number;
  parentOffset: number | null;
  lastSendMs: number | null;
  groups: { group: string; offset: number; lag: number; inFlight: boolean; subscribers: string[] }[];
};

export type LiteTopics = { count: number; subscriptions: number; rows: LiteTopic[]; next: string | null };
