import { join } from "node:path";
import { CONFIG_DIR } from "#common/path-placeholders";
import { type Contexts, readContexts, writeContexts } from "../../arguments/contexts.ts";
import { adjacentAddresses } from "../../cluster/node-addresses.ts";
import type { Terminal } from "../../terminal.ts";
import { authorities } from "../cert/files.ts";
import { type ClusterPlan, nodesOf } from "./cluster-plan.ts";
import { CONTEXTS_FILE } from "./layout.ts";

const CONTEXT_NAME = "admin";

/** The context in the administrator's folder. Its other settings, and other contexts, are kept. */
export class AdminContext {
  readonly #env: Terminal["env"];
  readonly #saved: Contexts;

  /** @throws CommandFailure (usage) if the folder has a contexts file that cannot be read. */
  constructor(admin: string) {
    this.#env = { QUORATE_CONTEXTS: join(admin, CONTEXTS_FILE) };
    this.#saved = readContexts(this.#env);
  }

  get isMissing(): boolean {
    return Object.keys(this.#saved.contexts).length === 0;
  }

  /** Makes the context that of a cluster's first administrator. */
  async create(plan: ClusterPlan, token: string): Promise<void> {
    const { contexts } = this.#saved;
    const { "token-file": _, ...kept } = contexts[CONTEXT_NAME] ?? {};
    const settings = {
      ...kept,
      endpoints: endpointsOf(plan).join(","),
      "tls-ca": `${CONFIG_DIR}/${authorities.clients}.crt`,
      token,
    };
    await writeContexts(this.#env, {
      current: CONTEXT_NAME,
      contexts: { ...contexts, [CONTEXT_NAME]: settings },
    });
  }

  /** Applies only the difference between two plans, because the endpoints may have been edited. */
  async follow(before: ClusterPlan, after: ClusterPlan): Promise<void> {
    const { current, contexts } = this.#saved;
    const settings = contexts[CONTEXT_NAME];
    if (settings?.endpoints === undefined) return;
    const [old, now] = [endpointsOf(before), endpointsOf(after)];
    const kept = settings.endpoints.split(",").filter((each) => now.includes(each) || !old.includes(each));
    // Counted, because a new node may have the address of one that is still in the plan.
    const isNew = (each: string): boolean => timesIn(now, each) > timesIn(old, each);
    const changed = [...kept, ...now.filter(isNew)];
    const endpoints = [...new Set(changed.length > 0 ? changed : now)].join(",");
    if (endpoints === settings.endpoints) return;
    await writeContexts(this.#env, {
      current,
      contexts: { ...contexts, [CONTEXT_NAME]: { ...settings, endpoints } },
    });
  }
}

function timesIn(list: readonly string[], item: string): number {
  return list.filter((each) => each === item).length;
}

function endpointsOf(plan: ClusterPlan): string[] {
  return nodesOf(plan).map(({ peerAddress }) => adjacentAddresses(peerAddress).client);
}
