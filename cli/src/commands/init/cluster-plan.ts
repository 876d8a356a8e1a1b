import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { writeAtomic } from "../../files/atomic-write.js";
import { textIn } from "../../files/text.js";
import { PLAN_FILE } from "./layout.js";
import { nodeText, type PlannedNode, parseNodes } from "./planned-nodes.js";

/** The settings that all nodes of a cluster share. */
export interface ClusterPlan {
  readonly clusterToken: string;
  readonly founders: readonly PlannedNode[];
  readonly added: readonly PlannedNode[];
  readonly backupDir: string;
}

/** Saves the plan in the administrator's folder, as a configuration file with the shared server options. */
export async function writePlan(admin: string, plan: ClusterPlan): Promise<void> {
  const options = {
    "cluster-token": plan.clusterToken,
    "initial-cluster": plan.founders.map(nodeText),
    "added-members": plan.added.map(nodeText),
    "backup-dir": plan.backupDir,
  };
  const text = `${JSON.stringify(options, undefined, 2)}\n`;
  await writeAtomic(join(admin, PLAN_FILE), (draft) => writeFileSync(draft, text));
}

/** Reads the plan in the administrator's folder. @throws CommandFailure (usage). */
export function readPlan(admin: string): ClusterPlan {
  const path = join(admin, PLAN_FILE);
  try {
    const options: object = Object(JSON.parse(textIn(readFileSync(path), path)));
    return {
      clusterToken: textAt(options, "cluster-token"),
      founders: nodesAt(options, "initial-cluster"),
      added: nodesAt(options, "added-members"),
      backupDir: textAt(options, "backup-dir"),
    };
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(
      exitCode.usage,
      `cannot read ${path}: ${reason}; --dir must be the directory that \`quorate init\` wrote for this cluster`,
      { cause },
    );
  }
}

function textAt(options: object, name: string): string {
  const value: unknown = Reflect.get(options, name);
  if (typeof value === "string") return value;
  throw new Error(`${name} must be a string`);
}

function nodesAt(options: object, name: string): PlannedNode[] {
  const value: unknown = Reflect.get(options, name);
  if (Array.isArray(value)) return parseNodes(value.map(String));
  throw new Error(`${name} must be a list`);
}
