import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { GiveBack, retryAfterMs } from "querator";
import { runItem } from "querator/testing";
import { fromGuide } from "../guide.js";

const { now, cases } = JSON.parse(readFileSync(new URL("../../../../tests/retry-after.json", import.meta.url), "utf8"));

test("reads every form of Retry-After as the other SDKs do, in any time zone", (t) => {
  process.env.TZ = "Asia/Tokyo";
  t.mock.timers.enable({ apis: ["Date"], now: new Date(now) });
  for (const { value, date, seconds } of cases) {
    assert.equal(
      retryAfterMs(value, { date, defaultMs: 7 }),
      seconds === null ? 7 : seconds * 1000,
      `${value} at ${date}`,
    );
  }
});

test("the default is a minute, and wrong options are refused", () => {
  assert.equal(retryAfterMs(undefined), 60_000);
  assert.throws(() => retryAfterMs("1", { defaultMs: -1 }), /defaultMs must be a number of milliseconds/);
  assert.throws(() => retryAfterMs("1", { default: 5 }), /defaultMs/);
});

test("the guide's handler holds its queue until a Unix time", async () => {
  const headers = { "retry-after": "1893456090", date: "Tue, 01 Jan 2030 00:00:00 GMT" };
  const fetch = async () => new Response(null, { status: 429, headers });

  const verdict = await runItem(fromGuide("forward", { GiveBack, retryAfterMs, fetch }), {});

  assert.deepEqual(verdict, { action: "release", delayMs: 90_000, hold: true });
});
