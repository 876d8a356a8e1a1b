import { expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { scenario } from "../simulator/scripts/scenario.ts";

/** Larger than any batch of heartbeats. */
const WRITE_BYTES_MAX = 8_000;
const LARGE = "large".repeat(10_000);
/** A hanging connection is closed within 11 s, and the nodes react within five election timeouts. */
const NOTICED_MS_MAX = 16_000;

it.each(["on", "off"])(
  "a follower that gets heartbeats but no entries stops serving, and a leader without a majority is replaced (frames %s)",
  (frames) =>
    scenario(
      async ({ cluster, connect, bareWatch, until }) => {
        const { leader } = cluster;
        const [one, other] = cluster.followers;
        const atLeader = await connect({ at: leader, session: false });
        const watch = await bareWatch(one, "/w");
        await until(() => watch.replies.length > 0);

        cluster.narrow(leader, one, WRITE_BYTES_MAX);
        await atLeader.put("/w", LARGE);
        await until(() => watch.endedWith === ErrorCode.NO_QUORUM, NOTICED_MS_MAX);
        expect(await cluster.status(one)).toMatchObject({ stalled: true, unreadyReason: expect.any(String) });

        const atOther = await connect({ at: other, sessionTtlMs: 60_000 });
        cluster.narrow(leader, other, WRITE_BYTES_MAX);
        await atOther.put("/w", `${LARGE}!`, { timeoutMs: 2 * NOTICED_MS_MAX });
        expect(cluster.leader).not.toBe(leader);
        await until(async () => (await cluster.status(one)).unreadyReason === undefined);
      },
      { peerFrames: [frames] },
    ),
);
