import { connect } from "#sdk";
import { sleep } from "../../eventually.ts";
import { forEach } from "../load/loop.ts";
import { latenciesOf } from "../statistics.ts";
import { QuorateSystem } from "../systems/quorate.ts";
import { alone } from "./alone.ts";
import { launched } from "./growth.ts";
import { countLeaderships } from "./leaderships.ts";

const VALUE = new Uint8Array(1_048_576).fill(0x76);
/** Number of keys with large values. They are part of the snapshot sent to the restarted node. */
const KEYS = { usual: 100, quick: 30 };
const IN_FLIGHT = 4;
/**
 * Number of log entries to retain, and number of small puts that push out older entries. Together they force
 * the restarted node to catch up from a snapshot.
 */
const LOG_ENTRIES_KEPT = 100;
const OUTGROWING_PUTS = 500;
/**
 * Number of large values written while the node catches up, and the interval between them. Each adds to the
 * history that the node must receive, so without a limit it might never catch up.
 */
const PUTS = { usual: 200, quick: 60 };
const PUT_EVERY_MS = 50;

/**
 * Writes 1 MiB values while a restarted node receives 100 MB. The load must not make any node lose its
 * leader.
 */
export const largeValues = alone(
  {
    title: "puts of 1 MiB while a node gets a snapshot of 100 such values",
    figures: {
      leaderMissed: "times the leader was missed or changed",
      p99Ms: "p99 ms",
      catchUpMs: "node caught up after ms",
    },
    seconds: (quick) => (quick ? 20 : 40),
  },
  "the SDK, 4 in flight",
  async (found, quick) => {
    const keys = Array.from({ length: quick ? KEYS.quick : KEYS.usual }, (_, i) => `/bench/large/${i}`);
    await using system = await QuorateSystem.start({
      flags: ["--log-entries-kept", String(LOG_ENTRIES_KEPT)],
    });
    const { cluster } = system;
    await using client = await connect(cluster.endpoints, { requestTimeoutMs: 60_000 });
    await forEach(keys, IN_FLIGHT, (key) => client.put(key, VALUE));
    const follower = ((await cluster.waitForLeader()) + 1) % cluster.size;
    await cluster.kill(follower);
    for (let i = 0; i < OUTGROWING_PUTS; i++) await client.put("/bench/small", String(i));

    // Exclude the restarted node, which starts without a leader.
    const changes = (): number => countLeaderships(cluster, follower);
    const changesBefore = changes();
    const startedMs = performance.now();
    const micros: number[] = [];
    const numbers = [...Array(quick ? PUTS.quick : PUTS.usual).keys()];
    const writing = forEach(numbers, IN_FLIGHT, async (i) => {
      await sleep(Math.max(0, startedMs + i * PUT_EVERY_MS - performance.now()));
      const beganMs = performance.now();
      await client.put(keys[i % keys.length] ?? "", VALUE);
      micros.push((performance.now() - beganMs) * 1_000);
    });
    const [catchUpMs] = await Promise.all([launched(cluster, follower), writing]);
    if (!cluster.log(follower).includes("snapshot")) throw new Error("no snapshot was sent");
    found({
      leaderMissed: changes() - changesBefore,
      p99Ms: latenciesOf(micros).p99Ms,
      catchUpMs,
    });
  },
);
