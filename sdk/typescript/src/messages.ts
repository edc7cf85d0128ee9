// The fields of the API's messages that this package uses. A test compares them with openapi.yaml.

export interface Reply {
  code?: number;
  message?: string;
  details?: Record<string, string>;
  partition?: number;
  ids?: string[];
  repeated?: boolean;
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
