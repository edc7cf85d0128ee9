import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { optionalDuration } from "../base/durations.js";
import type { Push as Message } from "../base/messages.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import type { Duration } from "../base/temporal.js";

/** Where and how the cluster sends the items of a queue. Give either `url` or `prefixes`. */
export interface Push {
  /** Receives all items. */
  url?: string;
  /** Each item has a tenant, and a header `push-url` below one of these. `https://` is any public host. */
  prefixes?: string[];
  /** One or two signing secrets. By default, the queue keeps its secrets, or gets a new one. */
  secrets?: string[];
  /** HTTP headers for every request, such as `Authorization`. Only with `url`. */
  headers?: Record<string, string>;
  /** The limit for one request. Default: 30 seconds. */
  timeoutMs?: Duration;
  /** How many requests run at a time. Default: 32, or 256 with `prefixes`. */
  inFlight?: number;
  format?: "plain" | "cloudevents" | "cloudevents-json";
}

const PUSH: OptionNames<Push> = {
  url: true,
  prefixes: true,
  secrets: true,
  headers: true,
  timeoutMs: true,
  inFlight: true,
  format: true,
};
const SECRET = /^whsec_([A-Za-z0-9+/]{32,86})={0,2}$/;
const LABEL = /^[a-z0-9]{1,32}$/;

/**
 * Returns the secret that signs a tenant's requests if the queue pushes to `prefixes`. `secret` is the queue's secret.
 * Another `label` gives another secret, for a rotation.
 */
export function tenantSecret(secret: string, tenant: string, label: string = "1"): string {
  const key = SECRET.exec(secret)?.[1];
  if (!key) throw new TypeError("secret must be 'whsec_' followed by the base64 of 24 to 64 bytes");
  if (typeof tenant !== "string") throw new TypeError("tenant must be a string");
  if (!LABEL.test(label)) throw new TypeError("label must have 1 to 32 characters of a-z and 0-9");
  return `whsec_${createHmac("sha256", Buffer.from(key, "base64")).update(`${label}:${tenant}`).digest("base64")}`;
}

export function writePush(queue: string, push: Push): Message {
  checkOptions("a push setting", push, PUSH);
  const { url, prefixes, secrets, headers, format } = push;
  return {
    queue_name: queue,
    url,
    prefixes,
    secrets,
    headers,
    format,
    timeout: optionalDuration("timeoutMs", push.timeoutMs),
    in_flight: push.inFlight,
  };
}
