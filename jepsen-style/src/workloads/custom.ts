import { parse, resolve } from "node:path";
import { isCallError } from "../apis/call-error.ts";
import { InputError } from "../checks/input-error.ts";
import { choiceOf } from "../checks/model-choice.ts";
import { importUserModule } from "../checks/user-module.ts";
import { attempt, validInvocation } from "../library/attempt.ts";
import type { CustomWorkload } from "../library/custom-workload.ts";
import { recordable } from "../models/not-json.ts";
import { jsonOf } from "../models/outputs.ts";
import type { Workload } from "./workload.ts";

/** Loads a user's workload, which is named after its file. Throws InputError. */
export async function importWorkload(path: string): Promise<Workload> {
  const custom = await importUserModule("--workload", path);
  if (!isWorkload(custom))
    throw new InputError(`--workload: ${path} must export model, and the functions next and perform`);
  const module = resolve(path);
  return {
    name: parse(path).name,
    module,
    functions: custom.functions ?? [],
    situations: () => [],
    model: { ...choiceOf(custom.model), module },
    generator: (client, keys, random) => ({
      next: () => {
        const { f, key, input } = validInvocation(
          "the result of next",
          custom.next({ random, keys, client }),
        );
        return { f, ...(key !== undefined && { key: String(key) }), value: JSON.parse(jsonOf(input)) };
      },
      completed: () => undefined,
    }),
    finalGenerator: () => [],
    client: async (quorate, { value: input, ...call }) => {
      const outcome = await attempt((signal) => custom.perform(quorate, { ...call, input }, signal), custom);
      if (outcome.type === "ok") return { type: "ok", value: undefined, output: recordable(outcome.output) };
      if (outcome.type === "info") warnOnce(outcome.error);
      return { type: outcome.type, error: String(outcome.error) };
    },
  };
}

function isWorkload(module: object): module is CustomWorkload {
  return (
    "model" in module && ["next", "perform"].every((name) => typeof Reflect.get(module, name) === "function")
  );
}

let hasWarned = false;

/** A bug in the workload would otherwise show only as unknown outcomes. */
function warnOnce(error: unknown): void {
  if (hasWarned || isCallError(error) || error instanceof DOMException) return;
  hasWarned = true;
  console.error("perform threw an error, which counts as an unknown outcome:", error);
}
