// Serves route.js without Next.js, and runs the worker, which would be a process of its own beside Next.js.
import { createServer } from "node:http";
import { Client, Worker } from "querator";
import { POST } from "./route.js";

await new Client().putQueue("reports");

const server = createServer(async (incoming, outgoing) => {
  const { method, url, headers } = incoming;
  if (method !== "POST" || url !== "/api/reports") return outgoing.writeHead(404).end();
  try {
    const response = await POST(
      new Request(`http://localhost${url}`, { method, headers, body: incoming, duplex: "half" }),
    );
    outgoing.writeHead(response.status, Object.fromEntries(response.headers)).end(await response.text());
  } catch (error) {
    console.error(error);
    outgoing.writeHead(500).end();
  }
});
server.listen(Number(process.env.PORT ?? 3000), "127.0.0.1", () => {
  console.log(`POST to http://127.0.0.1:${server.address().port}/api/reports`);
});

const report = (item) => console.log(`making the report for ${item.payload.month}`);
await new Worker("reports", report).run();
server.close();
