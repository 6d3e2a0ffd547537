// The response types of the HTTP API, whose paths and conventions are in docs/reference/http-api.md. Null means unknown.

export type Int64 = string;
export type Time = number;
export type Text = { code: string; args: Record<string, string>; text: string };
export type ApiResponse<T> = { data: T; at: Time; missing: Text[]; version?: string };
export type Failure = { error: Text };
export type Page<T> = { items: T[]; offset: number; more: boolean; total: number | null; totalExact: boolean };

export type Session = {
  cluster: string;
  node: string;
  login: "user" | "adminKey";
  loggedIn: boolean;
  user: string | null;
  authenticatedBy: "cookie" | "proxy" | "basic" | null;
  proxyUser: string | null;
  mayRead: boolean;
  mayChange: boolean;
  mayOperate: boolean;
  nameservers: string[];
};

export type Offers = { session: Session; routes: string[] };

export type Health = "ok" | "warning" | "critical" | "unknown";
export type Overview = {
  health: Health;
  verdict: Text;
  attention: Finding[];
  rings: number | null;
  ringsLed: number | null;
  nodes: number | null;
  nodesUp: number | null;
  topics: number | null;
  groups: number | null;
  inPerSecond: number | null;
  outPerSecond: number | null;
  lag: number | null;
  deadLetters: number | null;
  timers: number | null;
  transactions: number | null;
  ownOnly: boolean;
  laggards: GroupRow[];
  disks: { node: string; usedBytes: number | null; freeBytes: number | null }[];
  forecasts: Forecast[];
  history: Sample[];
};
export type Forecast = { ring: string; fullInMs: number; topic: string; holder: Holder };
export type Sample = { at: Time; inPerSecond: number | null; outPerSecond: number | null; lag: number | null };
export type Finding = {
  severity: "info" | "warning" | "critical";
  text: Text;
  link: { kind: "ring" | "node" | "topic" | "group" | "dead-letters"; name: string } | null;
};

export type Rings = { nodes: Node[]; zones: Zone[]; rings: Ring[]; foreignBrokers: ForeignBroker[] };
export type ForeignBroker = { name: string; addresses: string[] };
export type Node = {
  id: string;
  raftAddress: string;
  zone: string | null;
  up: boolean;
  maintenance: boolean | null;
  startedAt: Time | null;
  freeDiskBytes: number | null;
  release: string | null;
  leads: string[];
  ifLost: Loss;
};
export type Zone = { name: string | null; nodes: string[]; ifLost: Loss };
export type Loss = { survives: boolean | null; effects: Text[] };
export type Ring = {
  name: string;
  health: Health;
  findings: Finding[];
  leader: string | null;
  term: Int64 | null;
  featureLevel: number | null;
  slowestVoter: string | null;
  quorumP99Micros: number | null;
  backup: { ageMs: number | null; pendingBytes: number; gaps: number } | null;
  replicas: Replica[];
  elections: Election[];
};
export type Replica = {
  node: string;
  address: string | null;
  voter: boolean;
  role: string | null;
  term: Int64 | null;
  seesLeader: string | null;
  committedIndex: Int64 | null;
  appliedIndex: Int64 | null;
  storedIndex: Int64 | null;
  logBytes: number | null;
  packBytes: number | null;
  lagEntries: number | null;
  lagBytes: number | null;
  lagMs: number | null;
  lastContactMs: number | null;
  fsyncP99Micros: number | null;
};
export type Election = { term: Int64; at: Time; leader: string; cause: string | null; leaderlessMs: number | null };

export type Outcome = { done: boolean; effects: Text[]; obstacles: Text[] };

export type Restart = {
  coordinator: string;
  state: "running" | "done" | "failed" | "cancelled";
  startedAt: Time;
  error: Text | null;
  nodes: { node: string; state: "pending" | "draining" | "restarting" | "awaiting-operator" | "done" }[];
  log: { at: Time; line: string }[];
};

export type TopicRow = {
  name: string;
  queues: number | null;
  messages: number | null;
  inPerSecond: number | null;
  groups: number | null;
  lag: number | null;
  bytes: number | null;
  archivedBytes: number | null;
  retention: string | null;
  effectiveRetention: string | null;
  longerIfNeeded: boolean | null;
  holder: Holder | null;
};
export type Holder = { group: string; kind: string; bytes: number; ageMs: number };
export type TopicStorage = { bytes: number; heldBytes: number; holders: Holder[]; refusals: Record<string, string> };
export type RecordedLoss = {
  group: string;
  topic: string;
  reason: string;
  messages: number;
  firstAt: Time;
  lastAt: Time;
};
export type GroupRow = {
  name: string;
  topics: number | null;
  clients: number | null;
  outPerSecond: number | null;
  lag: number | null;
  lagMs: number | null;
  deadLetters: number | null;
};

export type TopicQueue = {
  ring: string;
  queue: number;
  readable: boolean;
  writable: boolean;
  minOffset: Int64;
  maxOffset: Int64;
  firstAt: Time | null;
  lastAt: Time | null;
  messages: number | null;
};
export type GroupQueue = {
  ring: string;
  topic: string;
  queue: number;
  minOffset: Int64;
  maxOffset: Int64;
  offset: Int64 | null;
  lag: number | null;
  lagMs: number | null;
  expired: boolean;
};
export type Subscription = { topic: string; type: string; expression: string };
export type Client = { id: string; address: string; language: string; version: number };

export type Reset = {
  done: boolean;
  again: number | null;
  skipped: number | null;
  queues: { ring: string; queue: number; from: Int64 | null; to: Int64; again: number; skipped: number }[];
};

export type Messages = { items: Message[]; more: boolean; cursor: string | null; stoppedAt?: Time };
export type Message = {
  ring: string;
  position: Int64;
  id: string | null;
  offsetId: string;
  topic: string;
  queue: number;
  offset: Int64;
  tag: string | null;
  keys: string[];
  bornAt: Time;
  bornHost: string;
  storedAt: Time;
  retries: number;
  handled: boolean | null;
  /** Whether a handled dead letter was resent or dismissed, if its ring remembers. */
  resent: boolean | null;
  properties: Record<string, string>;
  body: { bytes: number; truncated: boolean; compressed: boolean; base64: string; text: string | null };
};

export type Located = {
  message: Message;
  logIndex: Int64;
  term: Int64;
  replicas: { node: string; zone: string | null; stored: boolean | null; forced: boolean | null }[];
};

export type Resent = { results: { ring: string; position: Int64; error: Text | null; leftOpen: boolean }[] };

export type Waiting = {
  ring: string;
  position: Int64;
  topic: string;
  id: string | null;
  bornAt: Time;
  bytes: number;
  dueAt: Time;
  producerGroup: string | null;
  checks: number | null;
  recallable: boolean;
};

export type Settings = { ring: string; rings: string[]; nodes: string[]; settings: Setting[] };
export type Setting = {
  key: string;
  group: string | null;
  meaning: string;
  defaultValue: string | null;
  differs: boolean;
  perNode: boolean;
  live: boolean;
  values: {
    node: string;
    value: string | null;
    source: "default" | "file" | "environment" | "argument" | "ring" | null;
  }[];
};

export type TopicDetails = { topic: TopicRow; queues: Page<TopicQueue> };
export type GroupDetails = { group: GroupRow; queues: Page<GroupQueue> };
export type Clients = { model: string | null; subscriptions: Subscription[]; clients: Page<Client> };
export type Threads = { properties: Record<string, string>; threads: string | null };
