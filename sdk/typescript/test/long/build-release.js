import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const SDK = fileURLToPath(new URL("../..", import.meta.url));

/** Builds the SDK of a commit from the git history, for the files `released-*.js` that are imported afterwards. */
export function buildRelease(commit) {
  const cwd = mkdtempSync(join(tmpdir(), "querator-"));
  process.on("exit", () => rmSync(cwd, { recursive: true }));
  execFileSync("git", ["archive", "--output", join(cwd, "sdk.tar"), commit], { cwd: SDK });
  execFileSync("tar", ["-xf", "sdk.tar"], { cwd });
  symlinkSync(join(SDK, "node_modules"), join(cwd, "node_modules"));
  execFileSync(join(SDK, "node_modules/.bin/tsc"), ["--noCheck", "--declaration", "false"], { cwd });
  process.env.QUERATOR_RELEASED_SDK = join(cwd, "dist");
}
