// The fields of the API's messages that this package uses. A test compares them with openapi.yaml.

export interface Reply {
  code?: number;
  message?: string;
  details?: Record<string, string>;
  partition?: number;
  ids?: string[];
  repeated?: boolean;
  duplicates?: number[];
}

export interface QueueProduceRequest {
  queue_name: string;
  items: QueueProduceItem[];
  idempotency_key?: string;
}

export interface QueueProduceItem {
  encoding?: string;
  kind?: string;
  reference?: string;
  bytes?: string;
  utf8?: string;
  headers?: Record<string, string>;
  delay?: string;
  priority?: number;
  enqueue_at?: string;
  tenant?: string;
  group?: string;
  unique?: string;
  replace?: boolean;
  max_delay?: string;
}

export interface QueueLeaseResponse {
  partition?: number;
  items?: QueueLeaseItem[];
}

export interface QueueLeaseItem {
  id: string;
  lease_left: string;
  origin?: string;
  encoding?: string;
  kind?: string;
  reference?: string;
  bytes?: string;
  headers?: Record<string, string>;
  attempts?: number;
  releases?: number;
  priority?: number;
  error?: string;
  tenant?: string;
  group?: string;
}

export interface QueueRetryItem {
  id: string;
  dead: boolean;
  error: string;
  delay?: string;
}

export interface QueueExtendResponse {
  items?: QueueExtendedItem[];
}

export interface QueueExtendedItem {
  id: string;
  lease_left?: string;
  lost?: boolean;
}

export interface QueueInfo {
  queue_name: string;
  dead_queue?: string;
  reference?: string;
  max_attempts?: number;
  flow?: QueueFlow;
}

export interface QueueFlow {
  max_leased?: number;
  rate?: number;
  burst?: number;
  group_batch?: number;
  patience?: string;
  tenants?: QueueTenant[];
}

export interface QueueTenant {
  name?: string;
  weight?: number;
  max_leased?: number;
  rate?: number;
  burst?: number;
  paused?: boolean;
}

export interface Schedule {
  queue_name: string;
  name: string;
  cron?: string;
  every?: string;
  time_zone?: string;
  item: QueueProduceItem;
  overlap?: string;
  catch_up?: string;
  jitter?: string;
  paused?: boolean;
  note?: string;
  next?: string[];
  last_at?: string;
  last_id?: string;
  missed?: number | string;
  skipped?: number | string;
}

export interface SchedulesListResponse {
  items?: Schedule[];
}

export interface SchedulesRunResponse {
  id?: string;
  skipped?: boolean;
}
