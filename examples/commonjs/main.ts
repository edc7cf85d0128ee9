// Adds three items to two queues, and processes them with one worker until Ctrl-C.
import { Client, Worker } from "querator";
import { report, welcome, type Report, type Welcome } from "./handlers";

async function main(): Promise<void> {
  const client = new Client();
  for (const queue of ["shop-mail", "shop-reports"]) await client.putQueue(queue, { deadQueue: "shop-dead" });

  await client.produce<Welcome>("shop-mail", { to: "nobody" }, { kind: "welcome" });
  await client.produce<Welcome>("shop-mail", { to: "ada@example.com" }, { kind: "welcome" });
  await client.produce<Report>("shop-reports", { month: "2030-01" }, { kind: "report" });

  const worker = new Worker(["shop-mail", "shop-reports"], { client, concurrency: 5 });
  await worker.handle("welcome", welcome).handle("report", report).run();
  console.log(`completed ${worker.counts.completed}, rejected ${worker.counts.rejected}`);
}

void main();
