import { optionalDuration, parseDuration } from "../base/durations.js";
import type { QueueFlow, QueueTenant } from "../base/messages.js";
import { checkOptions, finite, type OptionNames } from "../base/option-checks.js";
import type { Duration, WithoutTemporal } from "../base/temporal.js";

/** Limits of a queue or of a tenant. */
export interface FlowLimits {
  /** How many items may be leased at a time. Default: no limit. */
  maxLeased?: number;
  /** The rate limit, in deliveries per second. Default: no limit. */
  rate?: number;
  /** The size of the rate limiter's token bucket. Default: one second's worth. */
  burst?: number;
}

/** The share and the limits of a tenant. */
export interface Tenant extends FlowLimits {
  /** Its share of the workers' time, from 0.001 to 1000. Default: 1. */
  weight?: number;
  /** None of its items is leased. `false` resumes the tenant. Default: its state stays. */
  paused?: boolean;
}

/** What decides which item of a queue is next. */
export interface Flow extends FlowLimits {
  /** How many items of one group a lease call may get. Default: 1. */
  groupBatch?: number;
  /** After so long, items of lower priority get every eighth delivery. Default: 5 minutes. */
  patienceMs?: Duration;
  /** By name. The name `""` stands for each tenant that is not listed. */
  tenants?: Record<string, Tenant>;
}

const LIMITS: OptionNames<FlowLimits> = { maxLeased: true, rate: true, burst: true };
const TENANT: OptionNames<Tenant> = { ...LIMITS, weight: true, paused: true };
const FLOW: OptionNames<Flow> = { ...LIMITS, groupBatch: true, patienceMs: true, tenants: true };

export function writeFlow(flow: Flow): QueueFlow {
  checkOptions("a flow", flow, FLOW);
  if (Array.isArray(flow.tenants) || flow.tenants instanceof Map) {
    throw new TypeError("tenants must be an object, such as { acme: { weight: 3 } }");
  }
  return {
    ...writeLimits(flow),
    group_batch: finite("groupBatch", flow.groupBatch),
    patience: optionalDuration("patienceMs", flow.patienceMs),
    tenants: Object.entries(flow.tenants ?? {}).map(writeTenant),
  };
}

function writeTenant([name, tenant]: [string, Tenant]): QueueTenant {
  checkOptions(`the tenant '${name}'`, tenant, TENANT);
  return { name, ...writeLimits(tenant), weight: finite("weight", tenant.weight), paused: tenant.paused };
}

function writeLimits({ maxLeased, rate, burst }: FlowLimits): QueueTenant {
  return { max_leased: finite("maxLeased", maxLeased), rate: finite("rate", rate), burst: finite("burst", burst) };
}

export function readFlow({
  max_leased,
  group_batch,
  patience,
  tenants,
  ...rates
}: QueueFlow = {}): WithoutTemporal<Flow> {
  return {
    ...rates,
    ...(max_leased && { maxLeased: max_leased }),
    ...(group_batch && { groupBatch: group_batch }),
    ...(patience && { patienceMs: parseDuration(patience) }),
    ...(tenants && { tenants: Object.fromEntries(tenants.map(readTenant)) }),
  };
}

function readTenant({ name = "", max_leased, ...rest }: QueueTenant): [string, Tenant] {
  return [name, { ...rest, ...(max_leased && { maxLeased: max_leased }) }];
}
