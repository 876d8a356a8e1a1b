import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { ServerProcess } from "../cluster/server-process.ts";
import type { Nemesis } from "./nemesis.ts";
import { chooseTargets } from "./targets.ts";

/** How much longer a slow sync takes, in microseconds: longer than a heartbeat, shorter than an election. */
const DELAY_US = 300_000;

/** Exit code of a server after a disk error from the operating system. */
const EXIT_DISK_ERROR = 3;

/** How long a server affected by the fault may take to exit, in milliseconds. */
const END_MS = 1_000;

/** A fault injected into system calls. */
interface Injection {
  /**
   * The system calls to affect, in strace's syntax. Files use positional writes, so sockets are unaffected.
   */
  readonly calls: string;
  /** The effect, in the syntax of strace's `inject`. */
  readonly effect: string;
  /** Returns a human-readable description. */
  readonly describe: (targets: string) => string;
}

/**
 * Servers with strace attached. Only one can attach at a time, so two such faults cannot strike the same
 * server.
 */
const traced = new Set<ServerProcess>();

/**
 * A probe that attaches strace to a non-child process, as the nemesis does. Many systems allow this only for
 * root.
 */
const ATTACH = "sleep 0.1 & strace -q -o /dev/null -p $!; exit $?";

/** Returns the reason why strace cannot be used on this machine, or undefined if it can. */
function missingStrace(): string | undefined {
  const isInstalled = spawnSync("strace", ["--version"], { stdio: "ignore" }).status === 0;
  if (!isInstalled) return "strace, which injects the disk faults, is not installed";
  const env = { ...process.env, LC_ALL: "C" };
  const { stderr } = spawnSync("sh", ["-c", ATTACH], { env, encoding: "utf8" });
  return stderr.includes("Operation not permitted")
    ? "strace is not permitted to attach to a running server: run as root, or set kernel.yama.ptrace_scope to 0"
    : undefined;
}

/**
 * Uses strace to inject I/O faults into some servers. A server may exit in response, by design, and is
 * restarted afterwards.
 */
function diskNemesis(name: string, { calls, effect, describe }: Injection): Nemesis {
  return {
    name,
    missing: missingStrace,
    strike: async (cluster, random) => {
      const targets = (await chooseTargets(cluster, random)).map((target) => cluster.server(target));
      // Another fault may have killed some of the targets.
      const servers = targets.filter((server) => server.alive && !traced.has(server));
      if (servers.length === 0) return undefined;
      for (const server of servers) traced.add(server);
      const resets = servers.map((server) => server.expectExit(EXIT_DISK_ERROR));
      const tracers = servers.flatMap(({ pid }): ChildProcess[] => {
        if (pid === undefined) return [];
        const inject = `inject=${calls}:${effect}`;
        const flags = [
          "-f",
          "-q",
          "-o",
          "/dev/null",
          "-e",
          `trace=${calls}`,
          "-e",
          inject,
          "-p",
          String(pid),
        ];
        return [spawn("strace", flags, { stdio: "ignore" })];
      });
      return {
        description: describe(servers.map((server) => server.name).join(", ")),
        heal: async () => {
          await Promise.all(tracers.map(detach));
          for (const server of servers) traced.delete(server);
          await sleep(END_MS);
          for (const server of servers) server.start();
          for (const reset of resets) reset();
        },
      };
    },
  };
}

/** Detaches from the server, which keeps running. */
async function detach(tracer: ChildProcess): Promise<void> {
  if (tracer.exitCode !== null || tracer.signalCode !== null) return;
  const gone = once(tracer, "exit");
  tracer.kill("SIGTERM");
  await gone;
}

/** Disk faults. */
export const disks: readonly Nemesis[] = [
  diskNemesis("slow-disk", {
    calls: "fsync,fdatasync",
    effect: `delay_exit=${DELAY_US}`,
    describe: (targets) => `delayed disk syncs on ${targets} by ${DELAY_US / 1_000} ms`,
  }),
  diskNemesis("full-disk", {
    calls: "pwrite64,pwritev,fallocate,ftruncate",
    effect: "error=ENOSPC",
    describe: (targets) => `simulated a full disk on ${targets}`,
  }),
  diskNemesis("failing-disk", {
    calls: "fsync,fdatasync",
    effect: "error=EIO",
    describe: (targets) => `made disk syncs fail on ${targets}`,
  }),
];
