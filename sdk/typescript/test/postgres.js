// Starts an installed PostgreSQL for a test file. It listens only on a socket in its own folder.
import { execFileSync } from "node:child_process";
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const NOBODY = 65534;
const DEBIAN = "/usr/lib/postgresql";

const { CI, QUERATOR_TEST_POSTGRES_BIN, PATH } = process.env;
const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN).map((version) => join(DEBIAN, version, "bin")) : [];
const bin = [QUERATOR_TEST_POSTGRES_BIN, ...versions, ...PATH.split(":")].find(
  (each) => each && existsSync(join(each, "initdb")),
);

export const skip = !bin && "install PostgreSQL, or set QUERATOR_TEST_POSTGRES_BIN";
if (skip && CI) throw new Error(`CI must run the database tests; ${skip}`);

export function startPostgres() {
  const host = mkdtempSync(join(tmpdir(), "querator-"));
  const user = process.getuid() === 0 ? { uid: NOBODY, gid: NOBODY } : {}; // PostgreSQL refuses to run as root.
  const run = (program, ...flags) => execFileSync(join(bin, program), ["-D", host, ...flags], { ...user, cwd: host });
  if (user.uid) chownSync(host, user.uid, user.gid);
  run("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync");
  run("pg_ctl", "start", "-l", "log", "-o", `-F -h '' -k '${host}'`);
  const stop = () => {
    run("pg_ctl", "stop", "-m", "immediate");
    rmSync(host, { recursive: true });
  };
  return { host, stop };
}
