import type { ServiceInstance } from "#sdk";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { forEachState, runForState } from "../../programs/each-state.ts";
import { untilInterrupted } from "../../signals/interruption.ts";
import { readOptionalCommand } from "../lock/hold-options.ts";

/**
 * `quorate service watch SERVICE`: prints instances as they are added, changed or removed, until interrupted.
 */
export const serviceWatch = defineCommand({
  name: "service watch",
  summary: "Follow the instances of a service, until Ctrl-C",
  details:
    'Prints the STATUS, ID and ADDRESS of each instance, and then a line for each change; a removed instance has the status "gone". If you specify a command after --, it is run instead: once at the start and after every change, with all instances on stdin as JSON. Changes that arrive while it runs are combined. If it fails, it runs again at the next change.',
  positionals: {
    service: { describe: "The service, an absolute path", required: true, completes: "key", directory: true },
  },
  afterDashes: "command…",
  examples: [
    [
      "quorate service watch /services/orders -- ./write-haproxy-config.sh",
      "Keep a configuration file up to date",
    ],
  ],
  async run(argv, context) {
    const { output, terminal } = context;
    const command = readOptionalCommand(context.afterDashes);
    let shown: readonly ServiceInstance[] = [];
    await untilInterrupted(terminal, (signal) =>
      withClient(context, { session: "none", signal }, async (client) => {
        const service = await client.discover(argv.service, { signal });
        const report = async (): Promise<void> => {
          const { instances } = service;
          if (command === undefined) {
            for (const changed of changesBetween(shown, instances)) {
              const { status, id, address } = changed;
              await output.event(
                () => changed,
                () => `${status}\t${id}\t${address}\n`,
              );
            }
            shown = instances;
            return;
          }
          const input = Buffer.from(`${JSON.stringify(instances)}\n`);
          await runForState(command, { environment: {}, input }, terminal, signal);
        };
        await forEachState(service, report, signal);
      }),
    );
  },
});

/** An instance that appeared, changed or disappeared. */
type InstanceChange = Omit<ServiceInstance, "status"> & {
  readonly status: ServiceInstance["status"] | "gone";
};

function changesBetween(
  before: readonly ServiceInstance[],
  after: readonly ServiceInstance[],
): InstanceChange[] {
  const known = new Map(before.map((instance) => [instance.id, JSON.stringify(instance)]));
  const present = new Set(after.map(({ id }) => id));
  const gone = before.filter(({ id }) => !present.has(id));
  return [
    ...gone.map((instance) => ({ ...instance, status: "gone" as const })),
    ...after.filter((instance) => known.get(instance.id) !== JSON.stringify(instance)),
  ];
}
