// The answers of the server (io.heddle.web.WebData). Messages of the API leave out fields that have their default,
// and have 64-bit numbers as text.

export interface NamedRow {
  kind: string;
  uuid: string;
  name: string;
}

export interface Pulse {
  member: string;
  revision: number;
  compiled: number;
  lacking: string[];
  problems: number;
  problemsTag: number;
  rows: Record<string, number>;
}

export interface Problem {
  impact: "security" | "outage" | "failure" | "degraded" | "notice";
  kind: string;
  name: string;
  message: string;
  row?: NamedRow;
}

export interface Hit {
  row: NamedRow;
  detail: string;
}

export interface Port {
  row: NamedRow;
  type: string;
  state: "up" | "down" | "disabled";
  addresses: string[];
  hosts: NamedRow[];
  namespace: string;
}

export interface Row {
  row: NamedRow;
  created: number;
  version: number;
  fields: { name: string; total: number; texts: string[]; rows: NamedRow[] }[];
  port?: Port;
  related: { kind: string; field: string; total: number; hits: Hit[] }[];
  problems: Problem[];
}

export interface Step {
  reply: boolean;
  host: string;
  kind: "switch" | "router" | "decision" | "tunnel" | "physical" | "delivery";
  text: string;
  row?: NamedRow;
  refuses: boolean;
  flows: string[];
}

export interface Trace {
  works: boolean;
  verdict: string;
  steps: Step[];
  assumptions: string[];
  refusing?: Hit;
}

export interface End {
  address?: string;
  row?: NamedRow;
  pod?: boolean;
  interface?: string;
}

export interface Connection {
  id: string;
  source: End;
  destination: End;
  protocol: string;
  port?: number;
  verdict: "ACCEPTED" | "DROPPED" | "REJECTED" | "WAITING";
  cause: string;
  reason: string;
  row?: NamedRow;
  network?: NamedRow;
  host?: string;
  packets?: string;
  first: string;
  last: string;
}

export interface Connections {
  connections?: Connection[];
  truncated?: boolean;
  silent_members?: string[];
  sampling: {
    everywhere?: boolean;
    switches?: number;
    one_in: number;
    rate: number;
    records?: string;
    over_rate?: string;
    lost?: string;
    evicted?: string;
  };
}

export interface Topology {
  nodes: {
    id: string;
    name: string;
    type: "router" | "switch" | "provider";
    detail: string;
    ports: number;
    up: number;
  }[];
  links: [number, number][];
  namespaces: { name: string; ports: number; up: number; switches: number[] }[];
}

export interface Host {
  row: NamedRow;
  remote: boolean;
  tunnels: string[];
  ports: number;
  member: string;
  activity?: { installed?: string; ovsdb?: string; openflow?: string; open_vswitch?: string; flows?: number };
}

export interface Member {
  name: string;
  address: string;
  role: string;
  live: boolean;
  self: boolean;
  revision: number;
}

export interface Session {
  state: string;
  since?: string;
  capabilities?: string[];
  announced?: number;
  received?: number;
  last_error?: string;
}

export interface Peer {
  row: NamedRow;
  address: string;
  as: number;
  enabled: boolean;
  sessions: { member: string; session: Session }[];
}

export interface Routes {
  paths?: {
    vrf?: string;
    destination: string;
    next_hop?: string;
    metric?: number;
    communities?: string[];
    peers?: string[];
    source?: string;
    routers?: string[];
    switches?: string[];
  }[];
  destinations?: number;
  listed?: number;
}

export interface Guard {
  guard: string;
  statement: string;
  verdict: "HOLDS" | "BROKEN" | "NOT_DECIDED";
  reason?: string;
  row?: { kind: string; uuid: string };
  example?: { port?: string; packet?: string; receiver?: string };
  refuses?: boolean;
  assumptions?: string[];
}

export interface Difference {
  added?: number;
  changed?: number;
  deleted?: number;
  rows?: {
    type: "ADDED" | "CHANGED" | "DELETED";
    kind: string;
    uuid: string;
    name?: string;
    fields?: { name: string; removed?: string[]; added?: string[] }[];
  }[];
}

export interface Commit {
  revision: string;
  origin?: { time?: string; who?: string; door?: string; address?: string };
  difference: Difference;
  undoes?: string;
  confirm_by?: string;
}

/** The type of each answer, by its name in the URL. */
export interface Answers {
  problems: { total: number; problems: Problem[] };
  search: { total: number; hits: Hit[] };
  row: Row;
  counter: { packets: number; replies: number; silent: string[] };
  trace: Trace;
  connections: Connections;
  topology: Topology;
  ports: { total: number; ports: Port[] };
  hosts: { hosts: Host[]; members: Member[] };
  peers: Peer[];
  routes: Routes;
  guards: Guard[];
  commits: Commit[];
  commit: Difference;
}
