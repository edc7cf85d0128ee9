// Workflows with node-postgres and TypeORM on a real PostgreSQL.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { after, before, describe, test } from "node:test";
import { format } from "node:util";
import pg from "pg";
import { DataSource, EntityManager, EntitySchema } from "typeorm";
import { z } from "zod";
import { fromGuide } from "../guide.js";
import { skip, startPostgres } from "../postgres.js";
import { nodeTest, until } from "../support.js";
import { deployable } from "../worlds.js";

class Account {
  get isFunded() {
    return this.balance > 0;
  }
}

const columns = {
  id: { type: Number, primary: true },
  balance: { type: Number },
  openedAt: { type: "timestamptz", createDate: true },
};
const inTransaction = fromGuide("inTransaction", { AsyncLocalStorage, EntityManager });
const run = async (work) => (await deployable()).deploy(work, {}, { inTransaction });

describe("with PostgreSQL", { skip }, () => {
  let server, connection, source;
  const balances = async () =>
    (await source.manager.find(Account, { order: { id: "ASC" } })).map((each) => each.balance);

  before(async () => {
    server = startPostgres();
    const entities = [new EntitySchema({ name: "Account", target: Account, columns })];
    connection = new pg.Client({ host: server.host, user: "postgres" });
    await connection.connect();
    source = await new DataSource({
      type: "postgres",
      host: server.host,
      username: "postgres",
      entities,
      synchronize: true,
    }).initialize();
    await source.manager.insert(
      Account,
      [1, 2].map((id) => ({ id, balance: 1000 })),
    );
  });

  after(() => Promise.all([connection?.end(), source?.destroy()]).finally(server?.stop));

  test("a step inside a transaction is refused, and a transaction inside a step is not", async () => {
    const move = (manager, id, amount) => manager.increment(Account, { id }, "balance", amount).then(() => null);
    const refused = await run((item) =>
      source.transaction((manager) => item.once("debit", () => move(manager, 1, -100))),
    );
    assert.match(refused.error, /move the transaction into the step 'debit'/);
    assert.deepEqual([refused.state, refused.records, await balances()], ["dead", {}, [1000, 1000]]);

    const step = (item, id, amount) =>
      item.once(`move-${id}`, () => source.transaction((manager) => move(manager, id, amount)));
    const { state } = await run((item) => Promise.all([step(item, 1, -100), step(item, 2, 100)]));
    assert.deepEqual([state, await balances()], ["completed", [900, 1100]]);
  });

  test("rows and entities need a schema", async () => {
    const rows = async () => (await connection.query("SELECT * FROM account")).rows;
    const entity = () => source.manager.findOneBy(Account, { id: 1 });
    assert.match((await run((item) => item.once("rows", rows))).error, /\[].openedAt would not arrive/);
    assert.match((await run((item) => item.once("entity", entity))).error, /the Account loses its member 'isFunded'/);

    const row = z.object({ id: z.number(), balance: z.number(), openedAt: z.coerce.date() });
    const schema = row.transform((fields) => source.manager.create(Account, fields));
    const { state, error } = await run(async (item) => {
      assert.deepEqual(await item.once("rows", rows, { schema: z.array(row) }), await rows());
      assert.deepEqual(await item.once("entity", entity, { schema }), await entity());
    });
    assert.equal(state, "completed", error);
  });

  nodeTest(
    "a failure has the SQLSTATE, and nothing shows the query's parameters",
    async ({ client, newQueue, start, t }) => {
      const [queue, lines, failures] = [await newQueue({ keepMs: 600_000 }), [], []];
      t.mock.method(console, "warn", (...values) => lines.push(format(...values)));
      const handler = async (item) => {
        for (const [name, database] of Object.entries({ connection, source })) {
          const insert = () => database.query("INSERT INTO account VALUES (NULL, $1)", [424_242_424]);
          await item
            .once(name, insert, { attempts: 1 })
            .catch(({ failure }) => failures.push(`${failure.type} ${failure.code}`));
        }
        await item.waitFor("never");
      };
      const { id } = await client.produce(queue, 1);
      start(handler, { queues: queue, logger: undefined });
      await until(() => failures.length === 2);
      assert.deepEqual(failures, ["DatabaseError 23502", "QueryFailedError 23502"]);
      assert.match(lines.join(), /violates not-null constraint/);
      assert.doesNotMatch(JSON.stringify([lines, await client.checkpoints(queue, id)]), /424242424/);
    },
  );
});
