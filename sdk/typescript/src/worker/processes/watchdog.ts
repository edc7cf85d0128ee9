// The entry point of a thread in each child process, which keeps working while a handler hangs. It answers the worker's
// request for the handler's stack, and kills the process when the socket closes because the worker has died.
import { Socket } from "node:net";
import { workerData } from "node:worker_threads";
import type { ThreadInput } from "../../base/threads.js";
import { mainThreadStack } from "../main-stack.js";
import { killTree, MARK_VARIABLE } from "./tree.js";

const { port, data: fd } = workerData as ThreadInput<number>;
const socket = new Socket({ fd });
socket.on("data", () => void mainThreadStack().then((stack) => socket.write(`${stack}\n`)));
for (const event of ["end", "error"]) socket.on(event, () => killTree(process.pid, process.env[MARK_VARIABLE]));
port.postMessage("watching");
