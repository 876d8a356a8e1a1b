// Usage: npm run ecosystem -- TRIAL [options]. See --help.
import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { leaveNothing } from "../../bench/leave-nothing.ts";
import { EXIT_CODES, fail, wholeNumbers } from "../../simulator/commands/arguments.ts";
import { Checks } from "./checks.ts";
import * as clients from "./clients/clients.ts";
import * as coredns from "./coredns.ts";
import { needed as neededByKubernetes } from "./kubernetes/control-plane.ts";
import { tryKubernetes } from "./kubernetes/kubernetes.ts";
import { tryManySecrets } from "./kubernetes/secrets.ts";
import { compareKubernetes } from "./kubernetes/speed.ts";
import * as move from "./move/move.ts";
import * as patroni from "./patroni/patroni.ts";
import { demand, type Needed } from "./programs.ts";
import { Store } from "./store.ts";
import * as traefik from "./traefik.ts";

interface Trial {
  readonly needed: readonly Needed[];
  readonly run: (checks: Checks) => Promise<void>;
}

const trials: Readonly<Record<string, Trial>> = {
  patroni: {
    needed: patroni.needed,
    run: onStore((store, checks) => patroni.tryPatroni(store, checks, given.failovers)),
  },
  kubernetes: {
    needed: neededByKubernetes,
    run: onStore((store, checks) => tryKubernetes(store, checks, given.minutes)),
  },
  "kubernetes-secrets": {
    needed: neededByKubernetes,
    run: onStore((store, checks) => tryManySecrets(store, checks, given.megabytes)),
  },
  "kubernetes-speed": { needed: neededByKubernetes, run: () => compareKubernetes(given.rounds) },
  move: { needed: move.needed, run: (checks) => move.rehearseMove(checks, given) },
  clients: { needed: clients.needed, run: onStore(clients.tryClients) },
  traefik: { needed: traefik.needed, run: onStore(traefik.tryTraefik) },
  coredns: { needed: coredns.needed, run: onStore(coredns.tryCoreDns) },
};

/** Wraps a trial so that it runs on the selected store. */
function onStore(trial: (store: Store, checks: Checks) => Promise<void>): Trial["run"] {
  return async (checks) => {
    await using store = await Store.start(given.store);
    await trial(store, checks);
  };
}

const given = await yargs(hideBin(process.argv))
  .scriptName("npm run ecosystem --")
  .usage("$0 <trial>\n\nRuns programs made for etcd on a cluster of three nodes, as they are.")
  .command("$0 <trial>", false, (command) =>
    command.positional("trial", {
      choices: Object.keys(trials),
      demandOption: true,
      describe: "what to try",
    }),
  )
  .option("store", {
    choices: ["quorate", "etcd"] as const,
    default: "quorate" as const,
    describe: "etcd: the same on the etcd of this machine, to compare",
  })
  .option("failovers", { type: "number", default: 10, describe: "patroni: how many primaries to kill" })
  .option("rounds", { type: "number", default: 3, describe: "kubernetes-speed: how many on each store" })
  .option("minutes", { type: "number", default: 5, describe: "kubernetes: how long to kill leaders" })
  .option("megabytes", {
    type: "number",
    default: 300,
    describe: "move, kubernetes-secrets: the size of the objects",
  })
  .option("check", {
    type: "string",
    describe: "move: a shell command that tests the cluster in $KUBECONFIG, instead of the built-in checks",
  })
  .example("$0 patroni", "ten failovers")
  .epilogue("Exit code: 0 all is well, 1 something is not, 3 unusable arguments, or a program is missing.")
  .strict()
  .check(wholeNumbers({ failovers: 1, megabytes: 1, minutes: 1, rounds: 1 }))
  .fail(fail)
  .version(false)
  .parse();

leaveNothing();
process.exitCode = await run().catch((error: Error) => fail(undefined, error));

async function run(): Promise<number> {
  const trial = trials[String(given.trial)];
  if (trial === undefined) throw new Error("no such trial");
  demand(trial.needed);
  const checks = new Checks();
  await trial.run(checks);
  return checks.hasFaults ? EXIT_CODES.violated : EXIT_CODES.ok;
}
