import type { RegisterOptions } from "#sdk";
import { parseDurationMs } from "../../arguments/duration.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { runProgram } from "../../programs/run-program.ts";
import { listenForInterruption, untilAborted } from "../../signals/interruption.ts";

/** `quorate service register SERVICE ADDRESS`: registers an instance until Ctrl-C. */
export const serviceRegister = defineCommand({
  name: "service register",
  summary: "Register an instance of a service, until Ctrl-C",
  details:
    "Prints the instance's key. Ctrl-C or SIGTERM deregisters the instance; a second signal skips the drain time. If this process dies, the registration expires after --ttl. Exits with 5 if the same --id is registered elsewhere.",
  positionals: {
    service: { describe: "The service, an absolute path", required: true, completes: "key", directory: true },
    address: {
      describe: "The instance's address: HOST:PORT, or any string that its clients understand",
      required: true,
    },
  },
  options: {
    id: {
      type: "string",
      value: "ID",
      usual: "a random one",
      describe: "The instance's ID within the service",
    },
    weight: {
      type: "string",
      value: "N",
      default: "1",
      describe: "The instance's weight relative to the other instances",
    },
    metadata: {
      type: "string",
      multiple: true,
      value: "NAME=TEXT",
      describe: "Metadata for the service's clients; repeatable",
    },
    check: {
      type: "string",
      value: "COMMAND",
      describe: "Health check, run by the shell every 5 s; the instance is not picked while it fails",
    },
    drain: {
      type: "string",
      value: "TIME",
      describe: "Drain time: how long the instance stays registered during shutdown, without being picked",
    },
    ttl: {
      type: "string",
      value: "TIME",
      default: "10s",
      describe: "How long the instance stays registered after this process dies or is disconnected",
    },
  },
  examples: [
    [
      "quorate service register /services/orders 10.0.0.7:8080 --check 'curl -sf localhost:8080/health'",
      "Register an instance that is picked only while it is healthy",
    ],
  ],
  async run(argv, context) {
    const sessionTtlMs = parseDurationMs("ttl", argv.ttl);
    const drainMs = argv.drain === undefined ? 0 : parseDurationMs("drain", argv.drain);
    const { check } = argv;
    const options: RegisterOptions = {
      id: argv.id,
      weight: wholeNumber("weight", argv.weight, 0),
      metadata: Object.fromEntries((argv.metadata ?? []).map(readMetadata)),
      drainMs,
      ...(check === undefined ? {} : { check: (signal) => runCheck(check, signal) }),
    };
    const interruption = listenForInterruption();
    try {
      await withClient(context, { session: "lasting", sessionTtlMs }, async (client) => {
        const { signal } = interruption;
        const registration = await client.register(argv.service, argv.address, { ...options, signal });
        const { path, id } = registration;
        context.output.document({ key: path, id }, () => `${path}\n`);
        await untilAborted(signal, registration.signal, context.terminal.closed);
        if (!signal.aborted) registration.signal.throwIfAborted();
        // Restore default signal handling, so that a second signal terminates the process.
        interruption.stop();
        await registration.leave();
      });
    } catch (error) {
      if (interruption.by === undefined) throw error;
    } finally {
      interruption.stop();
    }
  },
});

function readMetadata(text: string): [name: string, value: string] {
  const at = text.indexOf("=");
  if (at < 1) throw new CommandFailure(exitCode.usage, `--metadata: "${text}" is not NAME=TEXT`);
  return [text.slice(0, at), text.slice(at + 1)];
}

/** Runs the health check, and resolves to whether it has passed. */
async function runCheck(command: string, signal: AbortSignal): Promise<boolean> {
  return (await runProgram(command, { environment: {}, input: undefined }, signal)) === exitCode.ok;
}
