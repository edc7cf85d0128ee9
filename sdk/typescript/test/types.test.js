import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

test("tsc accepts the right programs and refuses the wrong ones", () => {
  const options = { cwd: new URL("..", import.meta.url), encoding: "utf8" };
  const { status, stdout } = spawnSync(
    process.execPath,
    ["node_modules/typescript/bin/tsc", "-p", "test/types"],
    options,
  );
  assert.deepEqual([stdout, status], ["", 0]);
});
