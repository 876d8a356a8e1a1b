import { resolve } from "node:path";
import type { CommandModule } from "yargs";
import { shellWord } from "#common/shell-word";
import { SYSTEM_CAS } from "#common/variables";
import type { Api } from "../apis/api.ts";
import { InputError } from "../checks/input-error.ts";
import { reasonOf } from "../checks/reason.ts";
import { admit, type Endpoints } from "../cluster/admission.ts";
import { isRunId, type RunKeys, removeKeys } from "../cluster/run-keys.ts";
import { START_TIMEOUT_MS } from "../runs/bounds.ts";
import { OWN_PATH } from "../workloads/forbidden.ts";
import {
  type CredentialArguments,
  credentialsOf,
  TLS_FLAGS,
  withCredentialOptions,
} from "./credential-arguments.ts";
import { endpointsOf } from "./endpoint-arguments.ts";
import { EXIT_CODES } from "./exit-codes.ts";

interface CleanArguments extends CredentialArguments {
  readonly id: string;
  readonly endpoints: string;
  readonly api: Api;
  readonly below: string;
}

/** `quorate-jepsen clean`: removes the keys that a run has left in an existing cluster. */
export const cleanCommand: CommandModule<object, CleanArguments> = {
  command: "clean <id>",
  describe: "Remove the keys that a run has left in an existing cluster",
  builder: (yargs) =>
    withCredentialOptions(
      yargs
        .positional("id", { type: "string", demandOption: true, describe: "The ID that the run printed" })
        .option("endpoints", {
          type: "string",
          demandOption: true,
          describe: "The cluster's client endpoints",
        })
        .option("api", {
          choices: ["native", "etcd"] as const,
          default: "native" as const,
          describe: "The API at --endpoints",
        })
        .option("below", {
          type: "string",
          default: OWN_PATH,
          describe: "The path below which to look for keys",
        }),
    )
      .example(
        "$0 clean run3f9a2c1b7d4e --endpoints 10.0.0.1:7400",
        "Remove the keys with this ID in their paths",
      )
      .epilogue(
        "Exit codes: 0 no key of the run is left below the path, 3 input error, 4 the keys could not be removed.",
      ),
  handler: async (args) => {
    const { id, below } = args;
    if (!isRunId(id))
      throw new InputError(`expected the ID of a run, such as run3f9a2c1b7d4e; found "${id}"`);
    if (!/^\/$|^(\/[^/]+)+$/.test(below))
      throw new InputError(`--below: expected a path, such as ${OWN_PATH}; found "${below}"`);
    const endpoints = endpointsOf(args.api, args.endpoints, undefined) ?? { native: [], etcd: [] };
    const access = { endpoints, ...credentialsOf(args, process.env) };
    try {
      const needs = { reads: below === OWN_PATH, timeoutMs: START_TIMEOUT_MS };
      const credentials = await admit(access, needs, console.error, new AbortController().signal);
      console.log(await removeKeys({ id, below }, endpoints, credentials));
    } catch (error) {
      console.error(`the clean-up failed: ${reasonOf(error)}`);
      process.exit(error instanceof InputError ? EXIT_CODES.input : EXIT_CODES.harness);
    }
    // A client closed while dialling a dead node would delay the exit.
    process.exit(0);
  },
};

/** Says how to remove the keys of a run that had these flags. Never includes the token. */
export function cleanAdviceOf(
  { id, below }: RunKeys,
  { native, etcd }: Endpoints,
  args: CredentialArguments,
): string {
  const tls = TLS_FLAGS.flatMap((flag) => {
    const text = args[flag];
    if (text === undefined) return [];
    return [`--${flag}`, flag === "tls-server-name" || text === SYSTEM_CAS ? text : resolve(text)];
  });
  const words = [
    ...["npx", "quorate-jepsen", "clean", id],
    ...(native.length > 0 ? ["--endpoints", native.join()] : ["--api", "etcd", "--endpoints", etcd.join()]),
    ...(below === OWN_PATH ? [] : ["--below", below]),
    ...(args.tls === undefined ? [] : ["--tls", args.tls]),
    ...tls,
  ];
  const token = args.token === undefined ? "" : ", with the run's token in QUORATE_TOKEN";
  return `the run's keys are still in the cluster; this removes them${token}:\n  ${words.map(shellWord).join(" ")}`;
}
