// Every recipe that runs a function under a lock, against every way in which that function can end.
import { describe, expect, it } from "vitest";
import { jobRecordPath, parseJobRecord } from "#common/recipes/job-record";
import { eventually, sleep } from "../../../../test/eventually.ts";
import { collectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { codeOf, gate } from "../../../test-support/work-recipes.ts";
import { clientCalls } from "../../client/arguments.ts";
import { untilAborted } from "../../process/abort-listeners.ts";
import { queueCalls } from "../queues/arguments.ts";

const { startNode, open } = scriptedCluster();

const settledAs = (call) =>
  call.then(
    (result) => `resolves ${result}`,
    ({ code, name }) => `rejects ${typeof code === "string" ? code : name}`,
  );

/** `start` takes the options `signal`, `drainMs` and `holdMaxMs`. `stored` is what the cluster says afterwards. */
const recipes = {
  withLock: { start: (client, work, options) => client.withLock("/l", work, options) },
  runWhileLocked: { start: (client, work, options) => client.runWhileLocked("/l", work, options) },
  runWhileLeading: { start: (client, work, options) => client.runWhileLeading("/l", "a", work, options) },
  everyCron: {
    start: (client, work, options) => client.everyCron("/l", "* * * * * *", work, options),
    async stored(observer) {
      for await (const { entry } of observer.watch(jobRecordPath("/l"), { fromRevision: 1 })) {
        const outcome = parseJobRecord(entry.text()).lastRun?.outcome;
        if (outcome !== undefined && outcome !== "running") return outcome;
      }
    },
  },
  partitions: {
    async start(client, work, { signal, ...options }) {
      const worker = await client.partitions("/l", 1, work, { settleMs: 1, ...options });
      await Promise.race([untilAborted(signal), untilAborted(worker.signal)]);
      await worker.leave();
    },
  },
  consume: {
    async start(client, work, options) {
      await client.queue("/l").send("1");
      return client.queue("/l").consume(work, { retryDelayMs: 1, ...options });
    },
    async stored(observer) {
      const { ready, delayed, taken } = await observer.queue("/l").count();
      return ready + delayed + taken === 0 ? "acknowledged" : "kept";
    },
  },
  lockManager: {
    start: (client, work, options) =>
      client.lockManager("/l").request("a", options, (lock) => work(lock.signal, lock)),
  },
};

/** `act` happens while the function runs. The function then makes one write, and returns or throws. */
const endings = {
  return: {},
  throw: { throws: true },
  loss: {
    async act({ node, client, signal }) {
      const { sessionId } = client;
      await node.store.endLease(sessionId);
      // A consumer has no watch on its message, and learns of the loss from its next call.
      await client.get("/probe").catch(() => undefined);
      await untilAborted(signal);
      await eventually(() => client.sessionId !== sessionId);
    },
  },
  stop: { act: ({ stop }) => stop.abort() },
  close: { act: ({ client }) => void client.close() },
  "stop past drainMs": {
    options: { drainMs: 20 },
    act: ({ stop, signal }) => {
      stop.abort();
      return untilAborted(signal);
    },
  },
  "close past drainMs": {
    options: { drainMs: 20 },
    act: ({ client, signal }) => {
      void client.close();
      return untilAborted(signal);
    },
  },
  holdMaxMs: { options: { holdMaxMs: 20 }, act: ({ signal }) => untilAborted(signal) },
};

const NO_OPTION = /^rejects (INVALID_ARGUMENT|NotSupportedError)$/;
/** The standard lets a Web Lock ignore an option that it does not know. */
const IGNORED = /^resolves/;

// The columns: the function's signal | its last write | a write of a task that it left behind | what happens to
// the call | what the cluster has stored | the warnings of a program without listeners.
const leaders = {
  return: "quiet | applied | applied | resolves result | - | -",
  throw: "quiet | applied | FENCED | rejects Error | - | -",
  loss: "aborted | FENCED | FENCED | runs again | - | -",
  stop: "aborted | applied | FENCED | resolves result | - | -",
  close: "aborted | applied | CLOSED | resolves undefined | - | -",
  "stop past drainMs": NO_OPTION,
  "close past drainMs": NO_OPTION,
  holdMaxMs: NO_OPTION,
};
const expected = {
  withLock: {
    return: "quiet | applied | applied | resolves result | - | -",
    throw: "quiet | applied | FENCED | rejects Error | - | -",
    loss: "aborted | FENCED | FENCED | rejects | - | -",
    stop: "aborted | applied | FENCED | resolves result | - | -",
    close: "aborted | applied | CLOSED | rejects CLOSED | - | -",
    "stop past drainMs": NO_OPTION,
    "close past drainMs": NO_OPTION,
    holdMaxMs: "aborted | FENCED | FENCED | rejects FENCED | - | -",
  },
  runWhileLocked: leaders,
  runWhileLeading: leaders,
  everyCron: {
    return: "quiet | applied | applied | runs again | succeeded | -",
    throw: "quiet | applied | FENCED | runs again | failed | JOB_FAILED",
    loss: "aborted | FENCED | FENCED | runs again | interrupted | -",
    stop: "quiet | applied | applied | resolves undefined | succeeded | -",
    close: "quiet | applied | CLOSED | resolves undefined | succeeded | -",
    "stop past drainMs": "aborted | applied | FENCED | resolves undefined | interrupted | -",
    "close past drainMs": "aborted | applied | CLOSED | resolves undefined | interrupted | -",
    holdMaxMs: "aborted | FENCED | FENCED | runs again | failed | FENCED",
  },
  partitions: {
    return: "quiet | applied | applied | keeps the lock | - | -",
    throw: "quiet | applied | FENCED | runs again | - | JOB_FAILED",
    loss: "aborted | FENCED | FENCED | runs again | - | -",
    stop: "aborted | applied | FENCED | resolves undefined | - | -",
    close: "aborted | applied | CLOSED | resolves undefined | - | -",
    "stop past drainMs": "aborted | FENCED | FENCED | resolves undefined | - | FENCED",
    "close past drainMs": "aborted | applied | CLOSED | resolves undefined | - | FENCED",
    holdMaxMs: NO_OPTION,
  },
  consume: {
    return: "quiet | applied | applied | waits | acknowledged | -",
    throw: "quiet | applied | FENCED | runs again | kept | JOB_FAILED",
    loss: "aborted | FENCED | FENCED | runs again | kept | -",
    stop: "quiet | applied | applied | resolves undefined | acknowledged | -",
    close: "quiet | applied | CLOSED | resolves undefined | acknowledged | -",
    "stop past drainMs": "aborted | applied | FENCED | resolves undefined | kept | -",
    "close past drainMs": "aborted | applied | CLOSED | resolves undefined | kept | -",
    holdMaxMs: NO_OPTION,
  },
  lockManager: {
    return: "quiet | applied | applied | resolves result | - | -",
    throw: "quiet | applied | FENCED | rejects Error | - | -",
    loss: "aborted | FENCED | FENCED | rejects | - | -",
    // By the standard, the signal of a request cancels only its wait.
    stop: "quiet | applied | applied | resolves result | - | -",
    close: "aborted | applied | CLOSED | rejects CLOSED | - | -",
    "stop past drainMs": IGNORED,
    "close past drainMs": IGNORED,
    holdMaxMs: NO_OPTION,
  },
};

it("has a row for every call that takes a function to run under a lock", () => {
  const takesWork = Object.entries({ ...clientCalls, ...queueCalls })
    .filter(([, { parameters }]) => parameters.some(({ name }) => name === "work"))
    .map(([name]) => name);
  // `transact` takes no lock, and a lock manager gets its function later.
  expect([...Object.keys(recipes), "transact"].sort()).toEqual([...takesWork, "lockManager"].sort());
});

describe.each(Object.keys(recipes))("the function of %s", (name) => {
  const { start, stored = () => "-" } = recipes[name];

  it.each(Object.keys(endings))("ends by %s", async (ending) => {
    const { options = {}, act = () => undefined, throws = false } = endings[ending];
    const row = expected[name][ending];
    const warnings = collectWarnings();
    const node = await startNode();
    const [client, observer] = [await open(node, { onStateChange: () => undefined }), await open(node)];
    const stop = new AbortController();
    if (row instanceof RegExp) {
      const call = start(client, () => undefined, { signal: stop.signal, ...options });
      expect(await settledAs(call)).toMatch(row);
      return;
    }

    const [began, mayEnd, ended, again, mayWrite] = [gate(), gate(), gate(), gate(), gate()];
    const write = () => codeOf(client.put("/data", "1"));
    let leftBehind: Promise<string> | undefined;
    const work = async (signal, owned) => {
      if (leftBehind !== undefined) {
        again.open("runs again");
        return untilAborted(signal);
      }
      leftBehind = mayWrite.opened.then(write);
      began.open({ signal, owned });
      await mayEnd.opened;
      ended.open([signal.aborted ? "aborted" : "quiet", await write()]);
      if (throws) throw new Error("the database is down");
      return "result";
    };
    const call = settledAs(start(client, work, { signal: stop.signal, ...options }));
    const { signal, owned } = await began.opened;
    await act({ node, client, stop, signal });
    // A partition's signal is aborted at once, and the worker warns `drainMs` later.
    if (name === "partitions" && ending === "stop") await untilAborted(signal);
    if (name === "partitions" && ending.endsWith("drainMs"))
      await eventually(() => warnings.codes().length > 0);
    mayEnd.open();
    const inside = await ended.opened;

    let result = await Promise.race([
      call,
      again.opened,
      ...(row.includes("| waits") ? [untilAborted(owned.signal).then(() => "waits")] : []),
      ...(row.includes("| keeps") ? [sleep(50).then(() => owned.held && "keeps the lock")] : []),
    ]);
    // A revoked session reaches the client either as such, or as the deletion of the lock's entry.
    if (ending === "loss") result = result.replace(/ (FENCED|SESSION_EXPIRED)$/, "");
    if (ending.startsWith("close")) await client.close();
    // Let the function settle, if the call has not waited for it.
    await sleep(0);
    mayWrite.open();
    const seen = [
      ...inside,
      await leftBehind,
      result,
      await stored(observer),
      warnings.codes().join() || "-",
    ];
    expect(seen.join(" | ")).toBe(row);

    stop.abort();
    await client.close();
    expect([...node.store.sessions], "close leaves no session to expire").toEqual([observer.sessionId]);
  });
});
