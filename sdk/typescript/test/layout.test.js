// The folders of src/, and the linter's rules for their imports.
import assert from "node:assert/strict";
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { ESLint } from "eslint";
import ts from "typescript-eslint";
import { FOLDERS } from "../tools/import-order.js";

const FILES_MAX = 30;
const SDK = fileURLToPath(new URL("..", import.meta.url));
const SOURCES = join(SDK, "src");

test("src has only the entry points and the folders whose imports are checked", () => {
  assert.deepEqual(readdirSync(SOURCES).sort(), [...FOLDERS, "index.ts", "testing.ts"].sort());
});

test("each folder is small, and says what it is for", () => {
  const paths = readdirSync(SOURCES, { recursive: true }).map((name) => join(SOURCES, name));

  for (const folder of paths.filter((path) => statSync(path).isDirectory())) {
    const files = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
    assert.ok(files.length <= FILES_MAX, `${folder} has more than ${FILES_MAX} files; give it a subfolder`);
    assert.ok(existsSync(join(folder, "README.md")), `${folder} needs a README.md`);
  }
});

test("the linter refuses an import from a higher folder, unless it is a listed type", async () => {
  // As in `npm run lint`, but without the slow rules that need types.
  const eslint = new ESLint({
    cwd: join(SDK, "../.."),
    overrideConfigFile: join(SDK, "eslint.config.js"),
    overrideConfig: ts.configs.disableTypeChecked,
  });

  for (const [file, code, isRefused] of [
    ["steps/waits.ts", 'import { Client } from "../client/client.js";', false],
    ["steps/waits.ts", 'import { Worker } from "../worker/worker.js";', true],
    ["steps/waits.ts", 'import type { Route } from "../worker/handlers.js";', true],
    ["steps/waits.ts", 'export { Tasks } from "../tasks/tasks.js";', true],
    ["steps/waits.ts", 'import { Tasks } from "../index.js";', true],
    ["steps/waits.ts", 'await import("../tasks/tasks.js");', true],
    ["steps/waits.ts", 'type T = import("../tasks/tasks.js").Tasks;', true],
    ["steps/stored-errors/stored-errors.ts", 'import { Worker } from "../../worker/worker.js";', true],
    ["steps/attempt-state.ts", 'import type { Route } from "../worker/handlers.js";', false],
    ["steps/attempt-state.ts", 'import { Route } from "../worker/handlers.js";', true],
    ["steps/attempt-state.ts", 'import type { Router } from "../worker/handlers.js";', true],
  ]) {
    const [{ messages, fatalErrorCount }] = await eslint.lintText(code, { filePath: join(SOURCES, file) });
    const refusals = messages.filter(({ ruleId }) => /no-restricted-/.test(ruleId));
    assert.deepEqual([fatalErrorCount, refusals.length > 0], [0, isRefused], `${file}: ${code}`);
  }
});
