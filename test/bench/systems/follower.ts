import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";

const running = new Set<ChildProcess>();
process.on("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

/** Spawns a program that is killed when this process exits for any reason. Linux only. */
export function spawnFollower(command: readonly string[], options: SpawnOptions): ChildProcess {
  // setpriv execs the program, so the PID stays the same. The kernel kills the program when this process
  // dies.
  const child = spawn("setpriv", ["--pdeathsig", "KILL", ...command], options);
  running.add(child);
  child.once("exit", () => running.delete(child));
  return child;
}
