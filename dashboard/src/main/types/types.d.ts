// What the API answers, as far as the pages look at it. Fields that are 0, empty or false may be absent.

export interface QueueOverview {
  queue_name: string;
  waiting: number;
  leased: number;
  scheduled: number;
  oldest_seconds: number;
  in_rate: number;
  out_rate: number;
  failed_rate: number;
  consumers: number;
  produced?: number[];
  completed?: number[];
  failed?: number[];
  waited?: number[];
  dead_queue: string;
  dead: number;
  notices?: string[];
  paused?: Paused;
  partitions: number;
  not_served: number;
}

export interface Paused {
  lease?: boolean;
  produce?: boolean;
  note?: string;
}

export interface Overview {
  items: QueueOverview[];
  all: QueueOverview;
  queues: number;
  matching: number;
  notices: { notice: string; queues: number }[];
  missing_nodes: string[];
  namespaces: string[];
  storage_notices: StorageNotice[];
}

export interface StorageNotice {
  notice: string;
  node: string;
  storage: string;
  seconds: number;
}

export interface QueueInfo {
  queue_name: string;
  namespace?: string;
  dead_queue?: string;
  reference?: string;
  lease_timeout: string;
  expire_timeout: string;
  max_attempts?: number;
  requested_partitions: number;
  partitions?: object[];
  retry_delay?: string;
  retry_delay_max?: string;
  flow?: Flow;
  retry_factor?: number;
}

export interface FlowLimit {
  max_leased?: number;
  rate?: number;
  burst?: number;
}

export interface TenantRule extends FlowLimit {
  name?: string;
  weight?: number;
  paused?: boolean;
}

export interface Flow extends FlowLimit {
  group_batch?: number;
  patience?: string;
  tenants?: TenantRule[];
}

export interface Lineup {
  tenants?: LineupTenant[];
  more_tenants?: number;
  groups?: LineupGroup[];
  more_groups?: number;
  held_by?: string;
  incomplete?: boolean;
}

export interface LineupTenant {
  name?: string;
  partition?: number;
  priority: number;
  weight: number;
  leased?: number;
  max_leased?: number;
  rate?: number;
  waiting?: number;
  at_least?: boolean;
  held_by?: string;
  seconds?: number;
}

export interface LineupGroup {
  tenant?: string;
  group: string;
  id: string;
  attempt?: number;
  is_leased?: boolean;
  client_id?: string;
  seconds?: number;
  behind?: number;
  at_least?: boolean;
}

export interface Schedule {
  name: string;
  cron?: string;
  every?: string;
  time_zone?: string;
  paused?: boolean;
  note?: string;
  next?: string[];
  last_at?: string;
  missed?: number;
  skipped?: number;
}

export interface Explained {
  answer: string;
  reasons: { code: string; count?: number; text: string; advice: string }[];
  figures: Partial<QueueOverview>;
  info: QueueInfo;
  partitions?: QueuePartition[];
  holders?: QueueHolder[];
  waiting_clients?: string[];
  lineup?: Lineup;
  schedules?: Schedule[];
  item?: QueueItem;
}

export interface QueueHistory {
  step_seconds: number;
  produced?: number[];
  completed?: number[];
  failed?: number[];
  waiting?: number[];
  oldest_seconds?: number[];
}

export interface QueuePartition {
  partition?: number;
  node?: string;
  next_node?: string;
  storage: string;
  next_storage?: string;
  waiting?: number;
  leased?: number;
  scheduled?: number;
  not_served?: boolean;
  epoch?: number;
  commit_seconds?: number;
}

export interface QueueHolder {
  client_id: string;
  items: number;
  seconds?: number;
}

export interface Me {
  /** `open` or `keys`; empty until it is known. */
  mode: string;
  user_id?: string;
  username?: string;
  key_id?: string;
  expires_at?: string;
  queues?: string[];
  grants?: { namespace: string; permissions: string[] }[];
}

export interface ApiKey {
  id: string;
  user_id?: string;
  name?: string;
  namespace_scope?: string;
  prefix: string;
  expires_at?: string;
  last_used_at?: string;
  queues?: string[];
  permissions?: string[];
}

export interface User {
  id: string;
  username: string;
  email?: string;
}

export interface Role {
  id: string;
  namespace: string;
  name: string;
  /** Absent for the standard roles. */
  created_at?: string;
  permissions?: string[];
}

export interface RoleBinding {
  namespace: string;
  user_id: string;
  role_id: string;
}

export interface StorageItem {
  id: string;
  origin?: string;
  is_leased?: boolean;
  lease_deadline?: string;
  expire_deadline?: string;
  created_at?: string;
  enqueue_at?: string;
  attempts?: number;
  max_attempts?: number;
  releases?: number;
  priority?: number;
  tenant?: string;
  group?: string;
  reference?: string;
  encoding?: string;
  kind?: string;
  payload?: string;
  headers?: Record<string, string>;
  error?: string;
  dead_from?: string;
  dead_reason?: string;
  dead_at?: string;
}

export interface QueueItem {
  partition?: number;
  state: string;
  item: StorageItem;
}

export interface Search {
  queue_name: string;
  tenant?: string;
  group?: string;
  state: 'waiting' | 'leased' | 'scheduled';
  kind?: string;
  reference?: string;
  error?: string;
  older_than?: string;
  texts?: string[];
}

export interface FoundItem {
  partition?: number;
  item: StorageItem;
  payload_bytes?: number;
  client_id?: string;
}

export interface DeadOverview {
  dead_queues: DeadQueue[];
  groups: DeadGroup[];
  redrives: Redrive[];
}

export interface DeadQueue {
  queue_name: string;
  namespace: string;
  items: number;
}

export interface DeadGroup {
  dead_queue: string;
  kind?: string;
  error?: string;
  count: number;
  newest_id: string;
  newest_at: string;
}

export interface RedriveAnswer {
  total?: number;
  kept?: { leased?: number; no_queue?: number; note?: string };
  incomplete?: boolean;
}

export interface Redrive {
  dead_queue: string;
  kind?: string;
  error?: string;
  started_at?: string;
  ended_at?: string;
  stopped?: boolean;
  moved?: number;
}

export interface Member {
  name: string;
  state: string;
  raft_role: string;
  version: string;
  api: string;
  storage_reachable: boolean;
  partitions: number;
}

export interface Failover {
  node: string;
  cause: string;
  seconds_ago: number;
  seconds: number;
  partitions: number;
  not_served_yet: number;
}

export interface Owned {
  queue_name?: string;
  partition?: number;
  storage?: string;
  state: string;
  owner: string | null;
  epoch: number;
  seconds_in_state: number;
  moves_to?: string;
}

export interface Cluster {
  node: string;
  /** What that node says of itself. */
  health: { status: string; notes?: string[]; output?: string; checks?: Record<string, { status: string; output?: string }[]> };
  nodes: Member[];
  failovers: Failover[];
  partitions: Owned[];
}
