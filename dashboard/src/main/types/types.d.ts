// The types that the pages use: the generated API messages, narrower forms of some of them, and the `/cluster` page.
import type * as api from '../../../../sdk/typescript/src/base/messages.js';

export * from '../../../../sdk/typescript/src/base/messages.js';

/** A message in which the fields `K` are present, because the node always sends them here or the page adds defaults. */
type With<Message, K extends keyof Message> = Message & Required<Pick<Message, K>>;

type Occasional = 'waiting_for_parts' | 'waiting_for_signal' | 'sleeping' | 'cancelled';

export type QueueOverview = With<
  api.QueueOverview,
  | 'queue_name' | 'waiting' | 'leased' | 'scheduled' | 'retrying' | 'delayed' | 'oldest_seconds' | 'in_rate' | 'out_rate' | 'failed_rate'
  | 'consumers' | 'dead_queue' | 'dead' | 'partitions' | 'not_served' | 'kept' | Occasional
> & {
  /** The API's `waiting`, which includes the items of groups that wait within a workflow. */
  queued: number;
};

export interface Overview extends Required<api.QueuesOverviewResponse> {
  items: QueueOverview[];
  all: QueueOverview;
  storage_notices: StorageNotice[];
}

export type StorageNotice = With<api.StorageNotice, 'seconds'>;
export type QueueInfo = With<api.QueueInfo, 'lease_timeout' | 'expire_timeout' | 'requested_partitions'>;
export type StorageItem = With<api.StorageItem, 'id' | 'phase'>;
export type QueueItem = api.QueueItem & { item: StorageItem };
export type FoundItem = api.FoundItem & { item: StorageItem };
export type Explained = With<api.QueueExplainResponse, 'figures'> & { info: QueueInfo; item?: QueueItem };
export type DeadOverview = With<api.DeadOverviewResponse, 'dead_queues' | 'groups' | 'redrives'>;
export type Search = With<api.StorageItemsSearchRequest, 'queue_name'> & { state: 'waiting' | 'leased' | 'retrying' | 'delayed' | 'kept' | Occasional };

export interface Member {
  name: string;
  state: string;
  raft_role: string;
  version: string;
  api: string;
  /** Previous release: its nodes leave this out. */
  reachable?: boolean;
  storage_reachable: boolean;
  partitions: number;
  load?: Load;
}

export interface Load {
  processors: number;
  use: number;
  queues: { queue_name: string; use: number }[];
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
  failing?: boolean;
  moves_to?: string;
}

export interface Cluster {
  node: string;
  /** What that node says of itself. */
  health: { status: string; notes?: string[]; output?: string; checks?: Record<string, { status: string; output?: string }[]> };
  nodes: Member[];
  seeds?: string[];
  missing_seeds?: string[];
  /** -1 if that node reaches no leader. */
  seed_failures_tolerated?: number;
  failovers: Failover[];
  findings?: api.NodeFinding[];
  partitions: Owned[];
}
