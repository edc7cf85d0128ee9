// Sends HTTP requests. The default is node:http, which needs far less processor time than fetch.
import { Buffer } from "node:buffer";
import * as http from "node:http";
import * as https from "node:https";
import { urlToHttpOptions } from "node:url";
import { raceToConnect } from "./connect-race.js";
import type { ClientOptions, Settings } from "./settings.js";
import { tlsAgent } from "./tls.js";

const CONNECT_MS = 10_000;
const NODE = "querator-node";
const OWNER = "querator-owner";
const NEXT_KEY = "querator-next-key";
/** Idle connections are closed before servers and proxies usually close them. */
const POOL = { keepAlive: true, timeout: 4000 };
/** Node applies this variable only to its own agents. */
const PROXY = process.env.NODE_USE_ENV_PROXY === "1" ? { proxyEnv: process.env } : {};
const HTTP_AGENT = new http.Agent({ ...POOL, ...PROXY });
const HTTPS_AGENT = new https.Agent({ ...POOL, ...PROXY });
const NOT_CONNECTED = ["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"];

export interface Request {
  method: "GET" | "POST";
  headers: Record<string, string>;
  body?: string;
}

export interface Answer {
  status: number;
  text: string;
  /** The header with the id of the node that answered. */
  node: unknown;
  /** The header with the id of the node that owns the call's partition. */
  owner: unknown;
  /** The header that offers an idempotency key for the next produce. */
  nextKey: unknown;
}

/** A request that is in flight. */
export interface Exchange {
  answer: Promise<Answer>;
  /** False as long as the request has certainly not reached the server. */
  mayBeSent: boolean;
  abort(reason: Error): void;
}

export type Transport = (url: string, path: string, request: Request) => Exchange;

export function transportOf(settings: Settings): Transport {
  return settings.fetch ? fetchTransport(settings.fetch) : directTransport(settings);
}

function fetchTransport(send: NonNullable<ClientOptions["fetch"]>): Transport {
  return (url, path, request) => {
    const controller = new AbortController();
    const answer = async (): Promise<Answer> => {
      // The fetch of frameworks such as Next.js caches GET requests.
      const caching = request.method === "GET" && ({ cache: "no-store" } as const);
      const response = await send(url + path, {
        ...request,
        ...caching,
        redirect: "manual",
        signal: controller.signal,
      });
      // A program's stand-in for fetch may return no headers.
      const header = (name: string) => (response as Partial<Response>).headers?.get(name);
      const text = await response.text();
      return { status: response.status, text, node: header(NODE), owner: header(OWNER), nextKey: header(NEXT_KEY) };
    };
    const exchange: Exchange = {
      mayBeSent: true,
      abort: (reason) => controller.abort(reason),
      answer: answer().catch((error: unknown) => {
        const { code = "", syscall } = systemError(error);
        if (syscall === "connect" || NOT_CONNECTED.includes(code)) exchange.mayBeSent = false;
        throw error;
      }),
    };
    return exchange;
  };
}

/** fetch wraps the error that says what went wrong. */
export function systemError(thrown: unknown): NodeJS.ErrnoException {
  return Object((thrown as Error | undefined)?.cause ?? thrown) as NodeJS.ErrnoException;
}

function directTransport({ urls, tls }: Settings): Transport {
  const secureAgent = tls ? tlsAgent(tls, POOL) : HTTPS_AGENT;
  const targets = new Map(urls.map((url) => [url, urlToHttpOptions(new URL(url))]));
  return (url, path, { method, headers, body }) => {
    const { protocol, hostname, port, path: prefix } = targets.get(url)!;
    const secure = protocol === "https:";
    const agent = secure ? secureAgent : HTTP_AGENT;
    if (prefix !== "/") path = prefix + path;
    return raceToConnect(hostname!, (elapsedMs) => {
      const request = (secure ? https : http).request({ hostname, port, path, method, headers, agent });
      return { request, exchange: exchangeOf(request.end(body), secure, CONNECT_MS - elapsedMs) };
    });
  };
}

function exchangeOf(request: http.ClientRequest, secure: boolean, connectMs: number): Exchange {
  const exchange: Exchange = { mayBeSent: true, abort: (reason) => request.destroy(reason), answer: answerTo(request) };
  if (request.reusedSocket) return exchange;
  exchange.mayBeSent = false;
  request.once("socket", (socket) => {
    exchange.mayBeSent = !socket.connecting;
    if (exchange.mayBeSent) return;
    const timer = setTimeout(() => request.destroy(new Error(`no connection after ${CONNECT_MS} ms`)), connectMs);
    request.once("close", () => clearTimeout(timer));
    socket.once(secure ? "secureConnect" : "connect", () => {
      exchange.mayBeSent = true;
      clearTimeout(timer);
    });
  });
  return exchange;
}

async function answerTo(request: http.ClientRequest): Promise<Answer> {
  const chunks: Buffer[] = [];
  const { statusCode, headers } = await new Promise<http.IncomingMessage>((resolve, reject) => {
    request.on("error", reject).on("response", (response) => {
      response.on("error", reject);
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () => resolve(response));
    });
  });
  const text = Buffer.concat(chunks).toString();
  return { status: statusCode!, text, node: headers[NODE], owner: headers[OWNER], nextKey: headers[NEXT_KEY] };
}
