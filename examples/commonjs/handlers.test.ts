import { equal } from "node:assert/strict";
import { test } from "node:test";
import { runItem } from "querator/testing";
import { welcome } from "./handlers";

test("a bad address is rejected", async () => {
  equal((await runItem(welcome, { to: "nobody" })).action, "reject");
});
