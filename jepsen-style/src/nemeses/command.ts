import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import type { Subject } from "../cluster/subject.ts";
import type { Nemesis } from "./nemesis.ts";

/**
 * Creates a nemesis from a user's shell command, which is run with the argument `strike` and, some seconds
 * later, with `heal`. Rejects if the command fails.
 */
export function commandNemesis(command: string): Nemesis<Subject> {
  return {
    name: "command",
    strike: async () => {
      // Heal even if the run exits at once, as after a second Ctrl-C.
      const healAtExit = (): void => {
        spawnSync("sh", argumentsOf(command, "heal"), { stdio: ["ignore", "inherit", "inherit"] });
      };
      const heal = async (): Promise<void> => {
        await run(command, "heal");
        process.off("exit", healAtExit);
      };
      process.on("exit", healAtExit);
      try {
        await run(command, "strike");
      } catch (error) {
        // The failed command may have injected part of the fault.
        await heal().catch(() => undefined);
        throw error;
      }
      return { description: command, heal };
    },
  };
}

function argumentsOf(command: string, action: "strike" | "heal"): string[] {
  return ["-c", `${command} "$@"`, "sh", action];
}

async function run(command: string, action: "strike" | "heal"): Promise<void> {
  const child = spawn("sh", argumentsOf(command, action), {
    stdio: ["ignore", "inherit", "inherit"],
    // Detached, so that Ctrl-C does not interrupt the command. The run heals the fault itself.
    detached: true,
  });
  const [code, signal]: unknown[] = await once(child, "close");
  if (code !== 0) throw new Error(`--nemesis-command: ${command} ${action} exited with ${code ?? signal}`);
}
