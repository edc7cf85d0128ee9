// Kills what a child process has started. Each child leads a process group, but programs such as browsers start their own.
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";

interface Entry {
  pid: number;
  parent: number;
  group: number;
  session?: number;
}

/** Kills the process group of `leader`, and the groups of all descendants. The leader may have exited just now. */
export function killTree(leader: number): void {
  killOtherGroups(leader);
  killGroup(leader);
}

/** Kills the descendants that have left the group. A new session can be traced only while its parent is alive. */
export function killOtherGroups(leader: number): void {
  const all = process.platform === "linux" ? readProcFiles() : readPsOutput();
  const family = new Set(all.filter(({ group, session }) => group === leader || session === leader));
  for (const member of family) {
    for (const each of all) if (each.parent === member.pid) family.add(each);
  }
  for (const { group } of family) if (group !== leader && group > 1) killGroup(group);
}

function killGroup(group: number): void {
  try {
    process.kill(-group, "SIGKILL");
  } catch (error) {
    // The group is empty, or has only zombies and the processes of other users.
    if (!["ESRCH", "EPERM"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}

function readProcFiles(): Entry[] {
  const pids = unlessMissing(() => readdirSync("/proc").map(Number)).filter(Boolean);
  return pids.flatMap((pid) =>
    unlessMissing(() => {
      const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)!.split(" ");
      const [, parent = 0, group = 0, session] = fields.map(Number);
      return [{ pid, parent, group, session }];
    }),
  );
}

/** A process can end while the list is read, and a sandbox can hide `/proc`. */
function unlessMissing<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch {
    return [];
  }
}

function readPsOutput(): Entry[] {
  const { stdout } = spawnSync("ps", ["-A", "-o", "pid=", "-o", "ppid=", "-o", "pgid="], { encoding: "utf8" });
  return (stdout ?? "").split("\n").map((line) => {
    const [pid = 0, parent = 0, group = 0] = line.trim().split(/\s+/).map(Number);
    return { pid, parent, group };
  });
}
