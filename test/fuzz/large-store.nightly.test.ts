import { readFileSync } from "node:fs";
import type { MessageInitShape } from "@bufbuild/protobuf";
import type { ServiceError } from "@grpc/grpc-js";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import * as native from "#proto";
import * as etcd from "#proto/etcd";
import { op, type Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { EtcdClient } from "../etcd/etcd-client.ts";
import { sleep, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { sweepFields } from "./field-sweep.ts";
import { LargeRequests } from "./large-fields.ts";

const MIB = 2 ** 20;
const VALUES = 500;
const MEMORY_BYTES = 512 * MIB;
const NODES = [0, 1, 2];
/** Reports a memory limit to the nodes, as a container would. The test checks that they stay below it. */
const LIMITED = encodeURIComponent(`process.constrainedMemory = () => ${MEMORY_BYTES}`);

const APPLIED = "applied, but its response is too large";

type Txn = MessageInitShape<typeof etcd.TxnRequestSchema>;
const pathOf = (at: number): string => `/a/${String(at).padStart(3, "0")}`;
const keyOf = (at: number): Buffer => Buffer.from(pathOf(at));
const first = (count: number) => ({ key: keyOf(0), rangeEnd: keyOf(count) });
const times = <Item>(count: number, make: (at: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => make(at));
const put = (value: MessageInitShape<typeof etcd.PutRequestSchema>) =>
  ({ request: { case: "requestPut", value } }) as const;
const read = (count: number) => ({ request: { case: "requestRange", value: first(count) } }) as const;
const write = put({ key: Buffer.from("/written") });
const compares = (result: etcd.Compare_CompareResult) =>
  times(128, () => ({
    ...first(VALUES),
    result,
    target: etcd.Compare_CompareTarget.VALUE,
    targetUnion: { case: "value", value: Buffer.from("x") } as const,
  }));
const keeping = (from: number, count: number): Txn => ({
  success: times(count, (at) => put({ key: keyOf(from + at), ignoreValue: true })),
});

describe.runIf(process.platform === "linux")("with 500 values of 1 MiB, and 512 MiB for each node", () => {
  let cluster: LocalCluster;
  let other: Quorate;
  let client: EtcdClient;
  let sampler: NodeJS.Timeout;
  let peakBytes = 0;

  /** Mapped files are left out: the kernel reclaims them before it kills a process. */
  function sampleMemory(): void {
    for (const node of NODES) {
      try {
        const status = readFileSync(`/proc/${cluster.node(node).pid}/status`, "utf8");
        peakBytes = Math.max(peakBytes, 1_024 * Number(/RssAnon:\s+(\d+)/.exec(status)?.[1] ?? 0));
      } catch {
        // The node is being restarted.
      }
    }
  }

  /** Checks that another client's puts keep succeeding while `work` runs. */
  async function besidePuts<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false;
    const putting = async (): Promise<void> => {
      for (; !isDone; await sleep(100)) await other.put("/other", "1", { timeoutMs: 30_000 });
    };
    const ended = work.finally(() => {
      isDone = true;
    });
    return (await Promise.all([ended, putting()]))[0];
  }

  const outcomeOf = (call: Promise<unknown>): Promise<string> =>
    call.then(
      () => "ok",
      (error: ServiceError) =>
        error.message.includes(APPLIED)
          ? APPLIED
          : String(error.metadata.get("quorate-error")[0] ?? error.message),
    );

  beforeAll(async () => {
    cluster = await LocalCluster.start({
      etcd: true,
      flags: ["--election-timeout-ms", "5000", "--space-bytes-max", String(8_192 * MIB)],
      env: { NODE_OPTIONS: `--max-old-space-size=256 --import=data:text/javascript,${LIMITED}` },
      defaultTimeouts: true,
    });
    sampler = setInterval(sampleMemory, 20);
    other = await cluster.connect({ requestTimeoutMs: WAIT_TIMEOUT_MS, sessionTtlMs: 600_000 });
    client = new EtcdClient(cluster.etcdEndpoint(1));
    for (let at = 0; at < VALUES; at += 1) await other.put(pathOf(at), new Uint8Array(MIB));
  });

  afterEach(({ task }) => {
    const peak = peakBytes;
    peakBytes = 0;
    console.info(`${task.name}: at most ${Math.round(peak / MIB)} MiB`);
    cluster.throwIfCrashed();
    expect(peak).toBeLessThan(MEMORY_BYTES);
  });

  afterAll(async () => {
    clearInterval(sampler);
    client.close();
    await other.close();
    await cluster[Symbol.asyncDispose]();
  });

  const { LESS, NOT_EQUAL } = etcd.Compare_CompareResult;
  it.each<[string, string, Txn[]]>([
    ["compares that lengths decide", "ok", [{ compare: compares(NOT_EQUAL), success: [write] }]],
    ["compares that read every value", "TOO_LARGE", [{ compare: compares(LESS), success: [write] }]],
    ["the same without a write", "TOO_LARGE", [{ compare: compares(LESS) }]],
    ["puts that keep 128 values", "TOO_LARGE", [keeping(0, 128)]],
    ["puts that keep 64 values, twice", "ok", [keeping(0, 64), keeping(64, 64)]],
    ["puts that keep 10 values, 20 times", "ok", times(20, (at) => keeping(10 * at, 10))],
    [
      "a write and a range of 200 values, three times",
      "ok",
      times(3, () => ({ success: [write, read(200)] })),
    ],
    [
      "a write and 127 ranges of all values",
      APPLIED,
      [{ success: [write, ...times(127, () => read(VALUES))] }],
    ],
  ])("a large store responds to %s with %s, while still serving puts", async (_, outcome, txns) => {
    const outcomes = await besidePuts(
      Promise.all(txns.map((txn) => outcomeOf(client.call("txn", txn, 120_000)))),
    );
    expect(outcomes).toEqual(txns.map(() => outcome));
  });

  it.each([
    ["Quorate's API", native, () => cluster.endpoints[0] ?? ""],
    ["etcd's API", etcd, () => cluster.etcdEndpoint(1)],
  ])("every field of %s is accepted or gets a typed error", async (_, api, endpoint) => {
    const requests = new LargeRequests((await other.lease(3_600_000)).id, true);
    const afterRequest = (): void => cluster.throwIfCrashed();
    const { findings } = await besidePuts(sweepFields({ api, endpoint: endpoint(), requests, afterRequest }));
    expect(findings, findings.join("\n")).toEqual([]);
    expect((await client.call("range", { ...first(VALUES), countOnly: true })).count).toBe(BigInt(VALUES));
  });

  it("session writes that return nearly the whole store get either their results or a typed error", async () => {
    const sessions = await Promise.all(
      times(160, () => cluster.connect({ requestTimeoutMs: WAIT_TIMEOUT_MS, sessionTtlMs: 600_000 })),
    );
    try {
      const writes = sessions.map((session, at) =>
        session
          .txn({ then: [op.put("/written", ""), ...times(3, (key) => op.get(pathOf(3 * at + key)))] })
          .then(
            () => "ok",
            ({ code }) => code,
          ),
      );
      const outcomes = await besidePuts(Promise.all(writes));
      expect(new Set([...outcomes, "SESSION_FULL"])).toEqual(new Set(["ok", "SESSION_FULL"]));
    } finally {
      await Promise.all(sessions.map((session) => session.close()));
    }
  });

  it("every node restarts, and a lagging node catches up on small log entries that each rewrite many values", async () => {
    await cluster.kill(2);
    await cluster.waitForLeader(2);
    await other.put("/other", "2");
    for (let at = 0; at < VALUES; at += 1)
      await client.call("put", { key: keyOf(at % 40), ignoreValue: true });
    await Promise.all(NODES.map((node) => cluster.kill(node)));
    for (const node of NODES) cluster.launch(node);
    await cluster.waitForAgreement(300_000);
    expect((await other.get(pathOf(0)))?.value.length).toBe(MIB);
  });

  it("a delete that returns every value gets a typed error", async () => {
    expect(await besidePuts(outcomeOf(client.call("deleteRange", { ...first(VALUES), prevKv: true })))).toBe(
      APPLIED,
    );
  });
});
