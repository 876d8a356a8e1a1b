import { expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { scenario } from "../simulator/scripts/scenario.ts";

it("a watch on a node without a quorum gets an error, and a patient watch resumes without a gap", () =>
  scenario(async ({ cluster, connect, bareWatch, until }) => {
    const [survivor] = cluster.followers;
    const others = cluster.names.filter((name) => name !== survivor);
    const client = await connect({ at: survivor, session: false });
    const { revision } = await client.put("/watched", "before");
    const patient = client.observe("/watched", { fromRevision: revision });
    const impatient = client.observe("/watched", { fromRevision: revision, unservedTimeoutMs: 2_000 });
    const bare = await bareWatch(survivor, "/watched");
    await until(() => bare.replies[0]?.case === "created");
    await until(() => patient.revision === revision && impatient.revision === revision);

    // The node's first leader has not even confirmed yet that it hears the node.
    cluster.kill(others);
    await until(() => bare.endedWith === ErrorCode.NO_QUORUM, 6_000);
    await until(() => impatient.error, 8_000);
    expect(impatient.error).toMatchObject({
      code: "NO_QUORUM",
      message: expect.stringContaining("no quorum"),
    });
    const late = await bareWatch(survivor, "/watched");
    await until(() => late.endedWith === ErrorCode.NO_QUORUM, 2_000);
    expect(late.replies).toHaveLength(1);
    expect((await cluster.status(survivor)).watchCount).toBe(0);
    expect(patient.error).toBeUndefined();

    cluster.start(others);
    const after = await client.put("/watched", "after");
    await until(() => patient.revision === after.revision, 2_000);
    expect(patient.events.map((event) => event.revision)).toEqual([revision, after.revision]);
  }));
