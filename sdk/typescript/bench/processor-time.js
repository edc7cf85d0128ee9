// Reads processor time from /proc, so it needs Linux.
import { readdirSync, readFileSync } from "node:fs";
import { sum } from "./statistics.js";

const TICK_MICROSECONDS = 10_000;

/** The processor time of these processes and their children, in microseconds. */
export function processorTime(pids) {
  let ticks = 0;
  for (const pid of readdirSync("/proc").filter(Number)) {
    try {
      const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1).split(" ").map(Number);
      if (pids.includes(Number(pid)) || pids.includes(fields[1])) ticks += sum(fields.slice(11, 15));
    } catch (error) {
      if (!["ENOENT", "ESRCH"].includes(error.code)) throw error; // Those two mean that the process has just ended.
    }
  }
  return ticks * TICK_MICROSECONDS;
}
