import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** `quorate service pick SERVICE`: prints the address of one available instance. */
export const servicePick = defineCommand({
  name: "service pick",
  summary: "Print the address of an instance that is up",
  details: "Instances are chosen by weight. With --key, the same key always selects the same instance.",
  positionals: {
    service: { describe: "The service, an absolute path", required: true, completes: "key", directory: true },
  },
  options: {
    key: { type: "string", value: "TEXT", describe: "A routing key, such as a customer ID" },
  },
  examples: [
    ["curl http://$(quorate service pick /services/orders)/", "Send a request to one instance"],
    [
      "quorate service pick /services/orders --key customer-7",
      "Pick the instance that has this customer's data cached",
    ],
  ],
  async run(argv, context) {
    const { key } = argv;
    const picked = await withClient(context, { session: "none" }, async (client) => {
      const service = await client.discover(argv.service);
      return service.pick(key === undefined ? { strategy: "random" } : { strategy: "rendezvous", key });
    });
    if (picked === undefined) {
      throw new CommandFailure(exitCode.failed, `${argv.service}: no instance is up`);
    }
    context.output.document(picked, () => `${picked.address}\n`);
  },
});
