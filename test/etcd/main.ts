// Usage: npm run compare-etcd -- [options]. See --help.
import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { EXIT_CODES, fail, wholeNumbers } from "../simulator/commands/arguments.ts";
import { compare } from "./differential/comparison.ts";
import { record } from "./differential/recording.ts";
import { EtcdClient } from "./etcd-client.ts";
import { EtcdProcess, etcdVersion } from "./etcd-process.ts";

const given = await yargs(hideBin(process.argv))
  .scriptName("npm run compare-etcd --")
  .usage(
    "$0\n\nSends the same requests to Quorate and to the etcd on PATH, and compares the responses field by field.",
  )
  .option("seeds", { type: "number", default: 200, describe: "how many" })
  .option("seed", { type: "number", default: 1, describe: "the first of them" })
  .option("runs", { type: "number", default: 20, describe: "sequences of up to 60 operations for each seed" })
  .option("auth-runs", { type: "number", default: 5, describe: "more of them, about users and roles" })
  .option("pairs", {
    type: "number",
    default: 4,
    describe: "pairs of servers that are asked at the same time",
  })
  .option("nodes", { type: "number", default: 3, describe: "nodes of each Quorate cluster" })
  .option("record", { type: "boolean", describe: "only record the answers that npm test compares with" })
  .example("$0 --seed 17 --seeds 1", "one seed again; what fails is shortened")
  .epilogue("Exit code: 0 all the same, 1 a difference, 3 unusable arguments, or no etcd.")
  .strict()
  .check(wholeNumbers({ seeds: 1, seed: 0, runs: 1, "auth-runs": 0, pairs: 1, nodes: 1 }))
  .fail(fail)
  .version(false)
  .parse();

process.exitCode = await run().catch((error: Error) => fail(undefined, error));

async function run(): Promise<number> {
  const version = etcdVersion();
  if (version === undefined) throw new Error("there is no etcd on PATH to compare with");
  if (given.record) {
    await using process = await EtcdProcess.start();
    const etcd = new EtcdClient(process.endpoint);
    console.log(`wrote ${await record(etcd, version).finally(() => etcd.close())}`);
    return EXIT_CODES.ok;
  }
  const { seed: first, seeds, runs, authRuns, pairs, nodes } = given;
  let next = first;
  let operations = 0;
  let found = false;
  const told = (count: number): void => {
    operations += count;
  };
  /**
   * Servers mostly wait for disks and the network, so the seeds are split across several concurrent pairs.
   */
  const compareSome = async (_: unknown, pair: number): Promise<void> => {
    await using cluster = await LocalCluster.start({ nodes, etcd: true, defaultTimeouts: true });
    await using process = await EtcdProcess.start();
    // Half of the pairs send their requests to the leader, and the other half to a follower.
    const leader = await cluster.waitForLeader();
    const quorate = new EtcdClient(cluster.etcdEndpoint((leader + (pair % 2)) % nodes));
    const etcd = new EtcdClient(process.endpoint);
    while (next < first + seeds && !found) {
      const seed = next++;
      const difference = await compare(quorate, etcd, { seed, runs, authRuns, told });
      if (difference !== undefined) console.log(difference);
      found ||= difference !== undefined;
      console.log(`seed ${seed}: ${operations} operations answered as by etcd ${version}`);
    }
    quorate.close();
    etcd.close();
  };
  await Promise.all(Array.from({ length: pairs }, compareSome));
  if (found) return EXIT_CODES.violated;
  console.log(`${operations} operations of ${seeds} seeds answered as by etcd ${version}`);
  return EXIT_CODES.ok;
}
