import assert from "node:assert/strict";
import { test } from "node:test";
import { outboxRow } from "querator";

test("the other fields go into the options", () => {
  assert.deepEqual(outboxRow("mail", { order: 17 }, { kind: "receipt", group: "é", delayMs: 5000 }), {
    queue: "mail",
    kind: "receipt",
    payload: '{"order":17}',
    options: '{"delay":"5000ms","group":"é","encoding":"json"}',
  });
});

test("bytes go into the options", () => {
  const options = '{"encoding":"bytes","bytes":"/w=="}';
  assert.deepEqual(outboxRow("mail", Uint8Array.of(255)), { queue: "mail", kind: null, payload: null, options });
});

test("wrong arguments are refused", () => {
  assert.throws(() => outboxRow("mail", 1, { delay: 5 }), /did you mean 'delayMs'/);
  assert.throws(() => outboxRow("mail", 1, { idempotencyKey: "k" }), /unknown option 'idempotencyKey'/);
  assert.throws(() => outboxRow({ order: 17 }, "mail"), /queue must be a name/);
});

test("a row that a node would refuse throws inside the transaction", () => {
  assert.throws(() => outboxRow("mail", 1, { priority: 9 }), /priority is invalid/);
  assert.throws(() => outboxRow("mail", 1, { headers: { X_Request_Id: "1" } }), /headers is invalid/);
  assert.throws(() => outboxRow("mail", 1, { alias: "a", uniqueKey: "k" }), /alias is invalid/);
  assert.throws(() => outboxRow("mail", new Uint8Array(6_000_000)), /up to 5 MB/);
  outboxRow("mail", 1, { tenant: 17, priority: "2", headers: { count: 1, none: null } });
});
