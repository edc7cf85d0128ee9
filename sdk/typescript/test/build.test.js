// What the build must get right when a source file moves.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

const SDK = fileURLToPath(new URL("..", import.meta.url));
const modulesIn = (folder) => readdirSync(folder, { recursive: true }).filter((file) => /\.[jt]s$/.test(file));

/** Runs the step that follows tsc in a folder with these files, and returns that folder's `dist`. */
function build(t, files) {
  const cwd = mkdtempSync(join(tmpdir(), "querator-"));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  }
  execFileSync(process.execPath, [join(SDK, "tools/remove-stale-output.js")], { cwd });
  return join(cwd, "dist");
}

test("the build removes the output of a source that has moved", (t) => {
  const stale = ["dist/a.js", "dist/cjs/a.d.ts", "dist/old/a.js", "dist/new/b.js", "dist/cjs/a.js"];
  const files = ["src/new/a.ts", "dist/new/a.js", "dist/cjs/new/a.js", "dist/cjs/new/a.d.ts", ...stale];

  const dist = build(t, Object.fromEntries(files.map((file) => [file, ""])));

  assert.deepEqual(modulesIn(dist).sort(), ["cjs/new/a.d.ts", "cjs/new/a.js", "new/a.js"]);
});

test("the CommonJS form can still import a user's ES module", () => {
  const folder = join(SDK, "dist/cjs");
  const importing = modulesIn(folder).filter((file) => /await import\(/.test(readFileSync(join(folder, file), "utf8")));

  assert.equal(importing.length, 1);
});

test("the entry point of each thread and child process exists", () => {
  const entryPoints = modulesIn(join(SDK, "dist")).flatMap((file) => {
    const path = join(SDK, "dist", file);
    const starts = readFileSync(path, "utf8").matchAll(/(?:Thread|fileURLToPath)\(new URL\("([^"]+)"/g);
    return Array.from(starts, ([, name]) => join(dirname(path), name));
  });

  assert.ok(entryPoints.length > 0);
  for (const path of entryPoints) assert.ok(existsSync(path), `${path} is missing`);
});
