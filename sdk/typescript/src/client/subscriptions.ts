import type * as messages from "../base/messages.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import type { Time, WithoutTemporal } from "../base/temporal.js";
import { optionalTime } from "./items.js";

/** Copies the items that a topic, or a queue with `keepMs`, completes into another queue. */
export interface Subscription {
  /** The queue that gets the copies. */
  to: string;
  /** Default: `to`. */
  name?: string;
  /** Only items of these kinds, where `*` matches any text. Default: all. */
  kinds?: readonly string[];
  /** Only items completed at or after this time. A time in the past replays kept items. Default: now. */
  since?: Time;
  /** Only items completed before this time. */
  until?: Time;
  /** Allows a replay across a change of the number of partitions, which can reorder the items of a group. */
  acceptReordering?: boolean;
}

/** A subscription, and how far it has come. */
export interface SubscriptionState extends WithoutTemporal<Subscription> {
  name: string;
  copied: number;
  /** Matching items that were no longer kept when their turn came. */
  missed: number;
  /** How long ago the next item to copy was completed. */
  behindSeconds: number;
  /** Everything before `until` has been copied. */
  ended: boolean;
}

const SUBSCRIPTION: OptionNames<Subscription> = {
  to: true,
  name: true,
  kinds: true,
  since: true,
  until: true,
  acceptReordering: true,
};

export function writeSubscription(queue: string, subscription: Subscription): Record<string, unknown> {
  checkOptions("a subscription", subscription, SUBSCRIPTION);
  const { to, name = to, kinds } = subscription;
  const [since, until] = [optionalTime("since", subscription.since), optionalTime("until", subscription.until)];
  const fields = { queue_name: queue, to, name, kinds, since, until };
  return subscription.acceptReordering ? { ...fields, accept_reordering: true } : fields;
}

export function readSubscription(fields: messages.Subscription): SubscriptionState {
  const { to, name, kinds = [], copied = 0, missed = 0, behind_seconds: behindSeconds = 0, ended = false } = fields;
  const [since, until] = [fields.since, fields.until].map((time) => (time ? new Date(time) : undefined));
  return { to, name, kinds, since, until, copied, missed, behindSeconds, ended };
}
