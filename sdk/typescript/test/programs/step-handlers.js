// Handlers with steps, for a child process.
import { AsyncLocalStorage } from "node:async_hooks";
import { Done } from "querator";
import * as v from "valibot";

const transaction = new AsyncLocalStorage();
const decline = () => Promise.reject(Object.assign(new Error("declined"), { status: 402, body: "no funds" }));

export const inTransaction = () => transaction.getStore() === true;
export const handlers = {
  recover: (item) => item.once("card", decline, { attempts: 2 }).catch(({ failure }) => new Done(failure)),
  swallow: (item) => item.once("card", decline).catch(String),
  date: (item) => item.once("row", () => ({ at: new Date() })),
  transaction: (item) => transaction.run(true, () => item.save("cursor", 1)),
  async changed(item) {
    await item.once("quote", () => 5, { schema: item.releases === 0 ? v.number() : v.string() });
    await item.once("card", decline, { attempts: 2 });
  },
};
