import { parseDurationMs } from "../../arguments/duration.ts";
import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { queueConsume } from "./consume.ts";
import { queueDead, queueDiscard, queueRedrive } from "./dead-letters.ts";

const queueSend = defineCommand({
  name: "queue send",
  summary: "Put a message into a queue, and print its key",
  positionals: {
    key: { describe: "The queue, an absolute path", required: true, completes: "key", directory: true },
    message: { describe: "The message; - reads it from stdin", required: true },
  },
  options: {
    priority: {
      type: "string",
      value: "N",
      default: "0",
      describe: "Priority from 0 to 9; messages with a higher priority are delivered first",
    },
    delay: { type: "string", value: "TIME", describe: "Delay delivery by this long" },
    ...fenceOptions,
  },
  examples: [
    ["quorate queue send /queues/mail ann@example.com", "Send a message for immediate delivery"],
    [
      "quorate queue send /queues/mail - --delay 1h < mail.txt",
      "Send the contents of a file, for delivery in an hour",
    ],
  ],
  async run(argv, context) {
    const priority = wholeNumber("priority", argv.priority, 0) ?? 0;
    const delayMs = argv.delay === undefined ? 0 : parseDurationMs("delay", argv.delay);
    const fenced = readFence(argv);
    const message = argv.message === "-" ? await context.terminal.readInput() : argv.message;
    const { path } = await withClient(context, { session: "brief" }, (client) =>
      client.queue(argv.key).send(message, { priority, delayMs, ...fenced }),
    );
    context.output.document({ key: path }, () => `${path}\n`);
  },
});

const queueCount = defineCommand({
  name: "queue count",
  summary: "Count the waiting, claimed and dead-lettered messages",
  positionals: {
    key: { describe: "The queue, an absolute path", required: true, completes: "key", directory: true },
  },
  examples: [
    [
      "quorate queue count /queues/mail -o json",
      'Print JSON of the form {"key", "ready", "delayed", "taken", "dead"}',
    ],
  ],
  async run(argv, context) {
    const count = await withClient(context, { session: "none" }, (client) => client.queue(argv.key).count());
    const lines = Object.entries(count).map(([kind, messages]) => `${kind.padEnd(8)}${messages}\n`);
    context.output.document({ key: argv.key, ...count }, () => lines.join(""));
  },
});

/** `quorate queue …`: manages message queues, which redeliver each message until it is acknowledged. */
export const queue: CommandGroup = {
  name: "queue",
  summary: "Send and process queue messages",
  commands: [queueSend, queueConsume, queueCount, queueDead, queueRedrive, queueDiscard],
  examples: [
    ["quorate queue send /queues/mail ann@example.com", "Send a message"],
    [
      "quorate queue consume /queues/mail -- ./send-mail.sh",
      "Run a command for each message, passing it on stdin",
    ],
    ["quorate queue redrive /queues/mail", "Retry the dead-lettered messages"],
  ],
};
