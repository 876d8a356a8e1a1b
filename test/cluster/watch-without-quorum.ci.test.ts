import { ErrorCode } from "@quorate/proto";
import { NoQuorum } from "@quorate/sdk";
import { expect, it } from "vitest";
import { eventually } from "../eventually.js";
import { BareWatch } from "./bare-watch.js";
import { LocalCluster } from "./local-cluster.js";
import { Observer } from "./observer.js";

it("a watch on a node without a quorum gets an error, and a retrying watch resumes without a gap", async () => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await using quorate = await cluster.connect({ requestTimeoutMs: 20_000, sessionTtlMs: 60_000 });
  const survivor = ((await cluster.waitForLeader()) + 1) % cluster.size;
  const others = [0, 1, 2].filter((i) => i !== survivor);
  const endpoint = cluster.endpoints[survivor] ?? "";
  const { revision } = await quorate.put("/watched", "before");
  const pinned = (): ReturnType<typeof cluster.connectTo> => cluster.connectTo(survivor, { session: false });

  // A linearizable read ensures that the node is in contact with the leader. Until then it rejects watches.
  {
    await using direct = await pinned();
    await direct.get("/watched");
  }
  using bare = new BareWatch(endpoint, "/watched");
  await using longTimeout = new Observer(await pinned(), "/watched", { fromRevision: revision });
  await using impatient = new Observer(await pinned(), "/watched", {
    fromRevision: revision,
    unservedTimeoutMs: 2_000,
  });
  await eventually(() => bare.replies.length > 0, "the watch on the wire");
  expect(bare.replies[0]?.case).toBe("created");
  await eventually(
    () => longTimeout.revision === revision && impatient.revision === revision,
    "the first event",
  );

  const killedAtMs = performance.now();
  await Promise.all(others.map((i) => cluster.kill(i)));
  await eventually(() => bare.endedWith !== undefined, "the server to end the watch");
  const endedAfterMs = performance.now() - killedAtMs;
  expect(bare.endedWith).toBe(ErrorCode.NO_QUORUM);
  using late = new BareWatch(endpoint, "/watched");
  await eventually(() => late.endedWith !== undefined, "the server to refuse a watch");
  expect(late.endedWith).toBe(ErrorCode.NO_QUORUM);
  expect(late.replies).toHaveLength(1);

  await eventually(() => impatient.error !== undefined, "the impatient watch to give up");
  const gaveUpAfterMs = performance.now() - killedAtMs;
  expect(impatient.error).toBeInstanceOf(NoQuorum);
  expect(impatient.error?.message).toMatch(/no quorum/);
  expect(longTimeout.error).toBeUndefined();

  for (const i of others) cluster.launch(i);
  const after = await quorate.put("/watched", "after");
  await eventually(() => longTimeout.revision >= after.revision, "the patient watch to go on");
  expect(longTimeout.events.map((event) => event.revision)).toEqual([revision, after.revision]);
  console.info(
    `ended by the server ${Math.round(endedAfterMs)} ms, given up by the client ${Math.round(gaveUpAfterMs)} ms after the loss of the quorum`,
  );
  await cluster.waitForAgreement();
});
