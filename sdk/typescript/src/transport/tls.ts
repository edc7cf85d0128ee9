// Private certificate authorities and client certificates.
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { Agent, type AgentOptions, type RequestOptions } from "node:https";
import { resolve } from "node:path";
import type { Duplex } from "node:stream";
import { createSecureContext, getCACertificates, setDefaultCACertificates, type SecureContext } from "node:tls";
import { isDeepStrictEqual } from "node:util";
import { checkOptions, type OptionNames } from "../base/option-checks.js";
import type { Settings, TlsOptions } from "./settings.js";

const TLS_OPTIONS: OptionNames<TlsOptions> = { ca: true, cert: true, key: true };
const UNUSABLE_FILES = "ERR_QUERATOR_CERT_FILES";
/** The codes with which OpenSSL and Node refuse a certificate, or report that the server has refused ours. */
const CERTIFICATE_CODE = /CERT|UNKNOWN_CA|INVALID_CA|INVALID_PURPOSE|UNABLE_TO_VERIFY|HOSTNAME_MISMATCH/;

export function isCertificateError({ code }: NodeJS.ErrnoException): boolean {
  return CERTIFICATE_CODE.test(String(code));
}

/** Returns the options as PEM texts and absolute paths, which can be passed to another thread. */
export function checkedTls(options: TlsOptions): TlsOptions {
  checkOptions("tls", options, TLS_OPTIONS);
  if (!options.cert !== !options.key) throw new TypeError("tls needs both cert and key, or neither");
  const checked: TlsOptions = {};
  for (const name of ["ca", "cert", "key"] as const) {
    const value = options[name];
    if (ArrayBuffer.isView(value)) checked[name] = Buffer.from(value).toString();
    else if (typeof value === "string") checked[name] = isPem(value) ? value : resolve(value);
    else if (value !== undefined) throw new TypeError(`tls.${name} must be PEM text or the path of a PEM file`);
    if (ArrayBuffer.isView(value) && !isPem(checked[name] as string)) throw new TypeError(`tls.${name} is not PEM`);
  }
  secureContext(checked);
  return checked;
}

/**
 * The CAs that this thread trusts by default, if the client relies on them. A new thread does not see those from
 * `tls.setDefaultCACertificates` or `--use-system-ca`.
 */
export function defaultCas({ urls, tls }: Settings): string[] | undefined {
  return !tls?.ca && urls.some((url) => new URL(url).protocol === "https:") ? getCACertificates() : undefined;
}

/**
 * Trusts the CAs of another thread. It does nothing if the lists are equal: under `--use-openssl-ca`, the list omits
 * OpenSSL's CAs, and setting it would drop them.
 */
export function trustCas(cas: string[]): void {
  if (!isDeepStrictEqual(cas, getCACertificates())) setDefaultCACertificates(cas);
}

/** An agent that reads the files for each new connection, so that renewed certificates need no restart. */
export function tlsAgent(tls: TlsOptions, pool: AgentOptions): Agent {
  type Connect = (options: RequestOptions, done: (error: unknown) => void) => Duplex | undefined;
  // A resumed session would keep the identity of the old certificate.
  const agent = new Agent({ ...pool, maxCachedSessions: 0 }) as Agent & { createConnection: Connect };
  const connect: Connect = agent.createConnection.bind(agent);
  const connectWithFiles: Connect = (options, done) => {
    try {
      return connect({ ...options, secureContext: secureContext(tls) } as RequestOptions, done);
    } catch (error) {
      return void done(error);
    }
  };
  return Object.assign(agent, { createConnection: connectWithFiles });
}

function secureContext({ ca, cert, key }: TlsOptions): SecureContext {
  try {
    return createSecureContext({ ca: pem("ca", ca), cert: pem("cert", cert), key: pem("key", key) });
  } catch (error) {
    const message = `cannot use the tls option: ${(error as Error).message}`;
    throw Object.assign(new TypeError(message), { code: UNUSABLE_FILES });
  }
}

function pem(name: string, source: TlsOptions["ca"]): string | undefined {
  if (typeof source !== "string") return undefined;
  const text = isPem(source) ? source : readFileSync(source, "utf8");
  if (!isPem(text)) throw new Error(`${name} is not a PEM file: ${source}`);
  return text;
}

function isPem(text: string): boolean {
  return text.includes("-----BEGIN ");
}
