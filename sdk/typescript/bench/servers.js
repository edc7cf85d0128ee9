// Starts PostgreSQL, Redis and a Querator node on free ports. All three sync to disk before they acknowledge a job.
import { execFileSync, fork, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, chownSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

const START_MS = 600_000; // The first start of the node builds it.
const NOBODY = 65534;
const CONNECTIONS_MAX = 1000; // All sides share the server, and each has its own pools.
const DEBIAN_POSTGRES = "/usr/lib/postgresql";

function find(program) {
  const versions = existsSync(DEBIAN_POSTGRES) ? readdirSync(DEBIAN_POSTGRES).sort((a, b) => b - a) : [];
  const folders = [...process.env.PATH.split(":"), ...versions.map((each) => join(DEBIAN_POSTGRES, each, "bin"))];
  const path = folders.map((folder) => join(folder, program)).find(existsSync);
  if (!path) throw new Error(`${program} is not on the PATH; on Debian, run: apt-get install postgresql redis-server`);
  return path;
}

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

export class Servers {
  #folder = mkdtempSync(join(tmpdir(), "querator-bench-"));
  #running = [];
  addresses = {};
  /** The ids of the server processes that each system uses. */
  pids = {};

  /** With `roundTripMs`, the node and all other clients reach PostgreSQL and Redis through a proxy that adds this delay. */
  async start(roundTripMs = 0) {
    const [postgres, redis] = [await this.#startPostgres(), await this.#startRedis()];
    if (roundTripMs > 0) this.pids.proxy = [await this.#startProxy(roundTripMs)];
    const node = await this.#startNode();
    Object.assign(this.pids, { querator: [node, postgres], bullmq: [redis], "pg-boss": [postgres], dbos: [postgres] });
  }

  versions() {
    const version = (program) => /\d+\.[\d.]+/.exec(execFileSync(program, ["--version"]))[0];
    return `PostgreSQL ${version(find("postgres"))}, Redis ${version(find("redis-server"))}`;
  }

  async stop() {
    for (const { child, ended } of this.#running.splice(0).reverse()) {
      child.kill("SIGINT");
      await ended;
    }
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #startPostgres() {
    const [data, port] = [join(this.#folder, "postgres"), await freePort()];
    const user = process.getuid() === 0 ? { uid: NOBODY, gid: NOBODY } : {}; // PostgreSQL refuses to run as root.
    mkdirSync(data);
    if (user.uid) {
      chmodSync(this.#folder, 0o711);
      chownSync(data, user.uid, user.gid);
    }
    const creation = ["-D", data, "-U", "bench", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync"];
    execFileSync(find("initdb"), creation, { ...user, cwd: data });
    this.addresses.postgresUrl = `postgres://bench@127.0.0.1:${port}/postgres`;
    const flags = ["-D", data, "-h", "127.0.0.1", "-p", port, "-k", "", "--fsync=on", "--synchronous_commit=on"];
    flags.push(`--max_connections=${CONNECTIONS_MAX}`);
    return this.#spawn(find("postgres"), flags, user, (log) => log.includes("ready to accept connections"));
  }

  async #startRedis() {
    const port = (this.addresses.redisPort = await freePort());
    const flags = [
      "--bind",
      "127.0.0.1",
      "--port",
      port,
      "--save",
      "",
      "--appendonly",
      "yes",
      "--appendfsync",
      "always",
    ];
    return this.#spawn(find("redis-server"), flags, {}, (log) => log.includes("Ready to accept connections"));
  }

  async #startProxy(roundTripMs) {
    const url = new URL(this.addresses.postgresUrl);
    const child = fork(new URL("delay.js", import.meta.url), [roundTripMs, url.port, this.addresses.redisPort]);
    const ended = once(child, "exit");
    this.#running.push({ child, ended });
    const [ports] = await Promise.race([once(child, "message"), ended]);
    if (!Array.isArray(ports)) throw new Error("the proxy did not start");
    [url.port, this.addresses.redisPort] = ports;
    this.addresses.postgresUrl = url.href;
    return child.pid;
  }

  async #startNode() {
    const address = `127.0.0.1:${await freePort()}`;
    const url = (this.addresses.queratorUrl = `http://${address}`);
    const program = process.env.QUERATOR_COMMAND ?? fileURLToPath(new URL("../../../querator", import.meta.url));
    const isReady = async () => (await fetch(`${url}/health/ready`).catch(() => undefined))?.ok;
    return this.#spawn(program, ["--listen", address, "--storage", this.addresses.postgresUrl], {}, isReady);
  }

  async #spawn(program, flags, options, isReady) {
    const child = spawn(program, flags, { ...options, cwd: this.#folder });
    this.#running.push({ child, ended: once(child, "exit") });
    let log = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (log = (log + text).slice(-10_000)));
    const deadline = performance.now() + START_MS;
    while (!(await isReady(log))) {
      if (child.exitCode !== null || child.signalCode || performance.now() > deadline) {
        throw new Error(`${program} did not start:\n${log}`);
      }
      await sleep(100);
    }
    return child.pid;
  }
}
