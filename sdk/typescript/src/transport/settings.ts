import { checkedMs } from "../base/durations.js";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import type { Duration } from "../base/temporal.js";
import { checkedTls } from "./tls.js";

/** How a client reaches the nodes. */
export interface ClientOptions {
  /** Default: `QUERATOR_API_KEY`. */
  apiKey?: string;
  /**
   * How long a call is retried, up to 10 minutes. A produce that is batched with later ones can take twice as long.
   * Default: 60,000, except that a produce fails once no node has accepted a connection for 5 seconds. A timeout that
   * you give applies to that case, too.
   */
  timeoutMs?: Duration;
  /** A private certificate authority, a client certificate, or both. */
  tls?: TlsOptions;
  /**
   * The name of your program, such as `shop/1.2`. With it, requests have a `User-Agent` header, which some firewalls
   * require. The SDK appends its own name and version.
   */
  userAgent?: string;
  /**
   * Sends the requests instead of `node:http`. Without it, the client uses neither the global `fetch` nor its dispatcher.
   * A function cannot be passed to another thread, so a worker with such a client extends its leases on the main thread.
   */
  fetch?: (url: string, request: RequestInit) => Promise<Response>;
}

/**
 * Each value is the path of a PEM file, or its contents. Files are read for each new connection, so renewed
 * certificates need no restart.
 */
export interface TlsOptions {
  /** The certificate authorities to trust. Default: those that Node trusts. */
  ca?: string | Uint8Array;
  /** The client certificate for mutual TLS. */
  cert?: string | Uint8Array;
  /** The private key of the client certificate. */
  key?: string | Uint8Array;
}

export interface Settings extends ClientOptions {
  urls: string[];
  timeoutMs: number;
  /** A produce gives up early if no node accepts connections. */
  failsFast: boolean;
}

const CLIENT_OPTIONS: OptionNames<ClientOptions> = {
  apiKey: true,
  timeoutMs: true,
  tls: true,
  userAgent: true,
  fetch: true,
};

export function settingsOf(url: string | readonly string[] | undefined, options: ClientOptions): Settings {
  checkOptions("the options of a client", options, CLIENT_OPTIONS);
  url ??= process.env.QUERATOR_URL || "http://localhost:2319";
  const urls = Array.from(typeof url === "string" ? url.split(",") : url, (each) => each.trim().replace(/\/+$/, ""));
  if (urls.length === 0 || !urls.every((each) => /^https?:\/\/[^@?#]+$/i.test(each) && URL.canParse(each))) {
    throw new TypeError("url must be a string like http://localhost:2319, without a user name or a query");
  }
  const apiKey = (options.apiKey ?? process.env.QUERATOR_API_KEY ?? "").trim();
  if (!/^[!-~]*$/.test(apiKey)) throw new TypeError("apiKey must be printable ASCII without blanks");
  // Retries must end before the nodes forget an idempotency key.
  const timeoutMs = checkedMs("timeoutMs", options.timeoutMs ?? 60_000, 1, 600_000);
  const { fetch, tls, userAgent } = options;
  if (userAgent && !/^[ -~]+$/.test(userAgent)) throw new TypeError("userAgent must be printable ASCII");
  if (fetch && typeof fetch !== "function") throw new TypeError("fetch must be a function");
  if (fetch && tls) throw new TypeError("tls has no effect on your own fetch; pass only one of them");
  if (tls && urls.some((each) => /^http:/i.test(each)))
    throw new TypeError("tls needs a url that begins with https://");
  const failsFast = options.timeoutMs === undefined || options.timeoutMs === null;
  return { urls, apiKey, timeoutMs, failsFast, userAgent, fetch, tls: tls && checkedTls(tls) };
}
