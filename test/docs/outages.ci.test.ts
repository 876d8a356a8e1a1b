import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { connect } from "../../sdk/src/client/connect.ts";
import type { Quorate } from "../../sdk/src/client/quorate.ts";
import type { RealStore } from "../../sdk/test-support/real-store.ts";
import { scriptedCluster } from "../../sdk/test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../sdk/test-support/scripted-node.ts";
import { PeerProxy } from "../cluster/peer-proxy.ts";
import { codeBlocks } from "../readme/code-block.ts";
import { allowWarnings } from "../warnings.ts";
import { recipesText } from "./recipes-text.ts";

const root = join(import.meta.dirname, "../..");

/** Durations of the outages, and the default session TTL, in seconds of fake time. */
const outagesSeconds = [3, 7, 12, 60];
const TTL_SECONDS = 10;

/** The fake clock's step in milliseconds, and the number of socket polls after each step. */
const STEP_MS = 100;
const TURNS_PER_STEP = 8;
const immediately = setImmediate;

/**
 * Advances time for a number of seconds, or until a condition holds. If it never holds, the test times out.
 */
async function pass(until: number | (() => boolean)): Promise<void> {
  const isOver = typeof until === "number" ? (passedMs: number) => passedMs >= until * 1_000 : until;
  for (let passedMs = 0; !isOver(passedMs); passedMs += STEP_MS) {
    vi.advanceTimersByTime(STEP_MS);
    for (let turn = 0; turn < TURNS_PER_STEP; turn += 1) await new Promise((resolve) => immediately(resolve));
  }
}

/**
 * Returns the code block of the recipes that contains `call`, as a function. `await using` is replaced
 * with `const`, so that its resources stay open after it returns.
 */
async function recipe(call: string): Promise<(quorate: Quorate) => Promise<unknown>> {
  const blocks = codeBlocks(recipesText(join(root, "docs")));
  const found = blocks.filter(({ language, code }) => language === "ts" && code.includes(call));
  expect(found, call).toHaveLength(1);
  const code = found[0]?.code.replaceAll("await using ", "const ");
  const source = `export default async (quorate) => {\n${code}\n};`;
  return (await import(/* @vite-ignore */ `data:text/javascript,${encodeURIComponent(source)}`)).default;
}

const { startStore, startNode } = scriptedCluster();
let store: RealStore;
let nodes: ScriptedNode[] = [];
let proxies: PeerProxy[] = [];
let endpoints: string[] = [];

beforeEach(async () => {
  store = await startStore();
  nodes = await Promise.all([0, 1, 2].map(() => startNode(store)));
  proxies = await Promise.all(nodes.map(({ port }) => PeerProxy.start(port)));
  endpoints = proxies.map(({ port }) => `127.0.0.1:${port}`);
  vi.useFakeTimers({
    toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance", "Date"],
  });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  for (const proxy of proxies) proxy[Symbol.dispose]();
});

function loseQuorum(of: readonly ScriptedNode[]): void {
  for (const node of of) {
    node.refuseHello = ErrorCode.NO_QUORUM;
    node.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
  }
}

function regainQuorum(of: readonly ScriptedNode[]): void {
  for (const node of of) {
    node.refuseHello = undefined;
    node.onOperation = () => ({ kind: "serve" });
  }
}

/** An outage scenario, and whether sessions expire during it. */
interface Outage {
  readonly expires: boolean;
  begin(): void;
  end(): void | Promise<void>;
}

const outages: Readonly<Record<string, Outage>> = {
  // No session can expire without a quorum, and the next leader gives each its full TTL.
  "no quorum": { expires: false, begin: () => loseQuorum(nodes), end: () => regainQuorum(nodes) },
  "frozen connections": {
    expires: true,
    begin: () => {
      for (const proxy of proxies) proxy.freeze();
    },
    end: () => {
      for (const proxy of proxies) proxy.open();
    },
  },
  "killed nodes": {
    expires: true,
    begin: () => {
      for (const node of nodes.slice(0, 2)) node.stop();
      loseQuorum(nodes.slice(2));
    },
    end: async () => {
      regainQuorum(nodes.slice(2));
      for (const node of nodes.slice(0, 2)) await node.start();
    },
  },
};

async function suffer({ expires, begin, end }: Outage, seconds: number): Promise<void> {
  begin();
  await pass(Math.min(seconds, TTL_SECONDS));
  if (expires && seconds > TTL_SECONDS) {
    for (const id of store.sessions) await store.endLease(id);
  }
  await pass(Math.max(0, seconds - TTL_SECONDS));
  await end();
}

describe("the documented recipes", () => {
  it.each(Object.entries(outages))(
    "the documented recipes recover after %s",
    async (_, outage) => {
      // The recipes have no `onFailure`, so each run that an outage fails emits its error's code.
      const failures = ["DEADLINE_EXCEEDED", "FENCED", "NO_QUORUM", "OUTCOME_UNKNOWN", "UNAVAILABLE"];
      allowWarnings("QUORATE_SESSION_EXPIRED", ...failures);
      const printed: string[] = [];
      vi.spyOn(console, "log").mockImplementation((...said) => void printed.push(said.join(" ")));
      const opening = connect(endpoints);
      let quorate: Quorate | undefined;
      void opening.then((client) => {
        quorate = client;
      });
      await pass(() => quorate !== undefined);
      const client = await opening;
      const [share, lead] = [await recipe("quorate.partitions("), await recipe("quorate.runWhileLeading(")];
      void share(client);
      await pass(() => printed.includes("0,1,2,3,4,5,6,7"));
      for (const [index, seconds] of outagesSeconds.entries()) {
        const suffering = suffer(outage, seconds);
        // Start a campaign during the outage.
        void lead(client);
        await suffering;
        const { revision } = store;
        const isWorkedOn = (id: number): boolean =>
          Number(store.entries.get(`/orders/${id}/seen`)?.modRevision) > revision;
        const reports = (): number => printed.filter((line) => line === "written 4 pages").length;
        await pass(() => [0, 1, 2, 3, 4, 5, 6, 7].every(isWorkedOn) && reports() === index + 1);
      }
      const closing = client.close();
      let isClosed = false;
      void closing.then(() => {
        isClosed = true;
      });
      await pass(() => isClosed);
    },
    300_000,
  );
});
