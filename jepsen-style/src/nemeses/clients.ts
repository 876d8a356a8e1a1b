import type { ClientProcess } from "../clients/client-process.ts";
import type { Subject } from "../cluster/subject.ts";
import { seededRandom } from "../random/seeded-random.ts";
import type { Nemesis } from "./nemesis.ts";

/**
 * Creates a nemesis that affects about half of the clients. The clients run in child processes, a few per
 * process.
 */
function clientNemesis(
  name: string,
  verb: string,
  hurt: (clients: ClientProcess) => void,
  heal: (clients: ClientProcess) => void,
): Nemesis<Subject> {
  return {
    name,
    targetsClients: true,
    strike: async ({ clientProcesses }, random) => {
      // A separate random source, so that the number of processes does not affect later faults.
      const choice = seededRandom(random.below(2 ** 32));
      const { alive } = clientProcesses;
      const victims = choice.shuffle(alive).slice(0, Math.ceil(alive.length / 2));
      if (victims.length === 0) return undefined;
      for (const victim of victims) hurt(victim);
      return {
        description: `${verb} ${victims.length} of ${alive.length} client processes`,
        heal: async () => {
          for (const victim of victims) heal(victim);
        },
      };
    },
  };
}

/**
 * Faults of client processes. A client that is paused for longer than its session TTL resumes as if it still
 * held its locks and leaderships. Its writes must then be rejected.
 */
export const clientFaults: readonly Nemesis<Subject>[] = [
  clientNemesis(
    "client-kill",
    "killed",
    (clients) => clients.kill(),
    () => undefined,
  ),
  clientNemesis(
    "client-pause",
    "paused",
    (clients) => clients.pause(),
    (clients) => clients.resume(),
  ),
];
