import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { writeAtomic } from "../../files/atomic-write.ts";
import { textIn } from "../../files/text.ts";
import { ADMIN_FOLDER, PLAN_FILE } from "./layout.ts";
import { checkNodes, nodeText, type PlannedNode, parseNodes } from "./planned-nodes.ts";

/** The settings that all nodes of a cluster share. */
export interface ClusterPlan {
  readonly clusterToken: string;
  readonly founders: readonly PlannedNode[];
  readonly added: readonly PlannedNode[];
  /** The names of the founders that have left. They stay in `founders`, which identify the cluster. */
  readonly removed: readonly string[];
  /** Further names in the certificates of all nodes, such as a load balancer's. */
  readonly hosts: readonly string[];
  /** "" for the server's default. */
  readonly backupDir: string;
}

/** The nodes that have a folder. */
export function nodesOf({ founders, added, removed }: ClusterPlan): PlannedNode[] {
  return [...founders.filter(({ name }) => !removed.includes(name)), ...added];
}

/**
 * Adds nodes. A removed founder can return only at its address, which other nodes take from their
 * `initial-cluster`. @throws CommandFailure (usage).
 */
export function withAddedNodes(plan: ClusterPlan, nodes: readonly PlannedNode[]): ClusterPlan {
  const gone = plan.founders.filter(({ name }) => plan.removed.includes(name));
  for (const founder of gone) {
    if (!nodes.some((node) => node.name === founder.name && node.peerAddress !== founder.peerAddress))
      continue;
    throw new CommandFailure(
      exitCode.usage,
      `the nodes know ${nodeText(founder)} as a founder: choose another name for a node at another address`,
    );
  }
  checkNodes(nodes, nodesOf(plan));
  return checked({
    ...plan,
    added: [...plan.added, ...nodes.filter(({ name }) => !plan.removed.includes(name))],
    removed: plan.removed.filter((name) => !nodes.some((node) => node.name === name)),
  });
}

/** Gives nodes new addresses. @throws CommandFailure (usage). */
export function withMovedNodes(plan: ClusterPlan, moved: readonly PlannedNode[]): ClusterPlan {
  const names = moved.map(({ name }) => name);
  checkNodes(moved, othersThan(names, plan));
  const current = (node: PlannedNode): PlannedNode => moved.find(({ name }) => name === node.name) ?? node;
  return checked({ ...plan, founders: plan.founders.map(current), added: plan.added.map(current) });
}

/**
 * A node does not start if `initial-cluster` or `added-members` has an address twice.
 * @throws CommandFailure (usage).
 */
function checked(plan: ClusterPlan): ClusterPlan {
  for (const nodes of [plan.founders, plan.added]) {
    for (const node of nodes) {
      const other = nodes.find((each) => each !== node && each.peerAddress === node.peerAddress);
      if (other === undefined) continue;
      const advice =
        nodes === plan.founders
          ? "founders keep their addresses even after they are removed. Choose another one, or add a node with a new name there"
          : "choose another one, or first --remove the node that has left";
      throw new CommandFailure(
        exitCode.usage,
        `${node.name} and ${other.name} would have the same address, ${node.peerAddress}: ${advice}`,
      );
    }
  }
  return plan;
}

/** Removes nodes. @throws CommandFailure (usage). */
export function withoutNodes(plan: ClusterPlan, names: readonly string[]): ClusterPlan {
  if (othersThan(names, plan).length === 0) {
    throw new CommandFailure(
      exitCode.usage,
      "a cluster needs a node: add another one before you remove the last",
    );
  }
  const founders = plan.founders.map(({ name }) => name).filter((name) => names.includes(name));
  return {
    ...plan,
    added: plan.added.filter(({ name }) => !names.includes(name)),
    removed: [...plan.removed, ...founders],
  };
}

/** @throws CommandFailure (usage) if a name is not that of a node. */
function othersThan(names: readonly string[], plan: ClusterPlan): PlannedNode[] {
  const known = nodesOf(plan).map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return nodesOf(plan).filter(({ name }) => !names.includes(name));
  throw new CommandFailure(
    exitCode.usage,
    `there is no node ${unknown}: this cluster has ${known.join(", ")}`,
  );
}

/** Saves the plan in the administrator's folder. */
export async function writePlan(admin: string, plan: ClusterPlan): Promise<void> {
  const options = {
    "cluster-token": plan.clusterToken,
    "initial-cluster": plan.founders.map(nodeText),
    "added-members": plan.added.map(nodeText),
    "backup-dir": plan.backupDir,
    "removed-founders": plan.removed,
    hosts: plan.hosts,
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
      founders: parseNodes(listAt(options, "initial-cluster")),
      added: parseNodes(listAt(options, "added-members")),
      // Versions up to 0.6.0 write neither list.
      removed: listAt(options, "removed-founders", []),
      hosts: listAt(options, "hosts", []),
      backupDir: textAt(options, "backup-dir"),
    };
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(
      exitCode.usage,
      `cannot read ${path}: ${reason}; give the directory that \`quorate init\` wrote for this cluster. If its folder ${ADMIN_FOLDER} is lost, see \`quorate runbook lost-admin-folder\``,
      { cause },
    );
  }
}

function textAt(options: object, name: string): string {
  const value: unknown = Reflect.get(options, name);
  if (typeof value === "string") return value;
  throw new Error(`${name} must be a string`);
}

function listAt(options: object, name: string, ifAbsent?: readonly string[]): string[] {
  const value: unknown = Reflect.get(options, name) ?? ifAbsent;
  if (Array.isArray(value)) return value.map(String);
  throw new Error(`${name} must be a list`);
}
