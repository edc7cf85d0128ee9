import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { root, url } from "./support.js";

/** Copies an example out of the checkout, installs the packed SDK and `packages` into the copy, and builds it. */
export function installExample(t, name, ...packages) {
  assert.ok(url, "set QUERATOR_TEST_URL or QUERATOR_COMMAND");
  const cwd = mkdtempSync(`${tmpdir()}/${name}-`);
  t.after(() => rmSync(cwd, { recursive: true }));
  const run = (program, ...args) => execFileSync(program, args, { cwd, stdio: "inherit" });
  const filter = (path) => !/\/(node_modules|dist)$/.test(path);
  cpSync(`${root}../../examples/${name}`, cwd, { recursive: true, filter });
  run("npm", "pkg", "delete", "dependencies.querator");
  const archive = execFileSync("npm", ["pack", "--silent", "--ignore-scripts", root], { cwd, encoding: "utf8" }).trim();
  run("npm", "install", "--no-audit", "--no-fund", `./${archive}`, ...packages);
  run("npm", "run", "build");
  return { cwd, run };
}
