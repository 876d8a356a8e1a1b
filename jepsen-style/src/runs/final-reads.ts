import { QuorateError } from "#sdk";
import type { Api } from "../apis/api.ts";
import { type Client, type ClientOptions, openLocalClient } from "../clients/client.ts";
import type { Subject } from "../cluster/subject.ts";
import { pauseFor } from "../processes/pause-for.ts";
import { FINAL_TIMEOUT_MS, OPERATION_TIMEOUT_MS, RETRY_PAUSE_MS } from "./bounds.ts";
import type { Recording } from "./recording.ts";
import { recordOperation } from "./worker.ts";

/**
 * Performs the workload's final operations at all nodes in parallel, through one API. Returns descriptions of
 * the failures.
 */
export async function finalReads(
  cluster: Subject,
  api: Api,
  { workload, history }: Recording,
  keys: readonly string[],
  signal: AbortSignal,
): Promise<string[]> {
  const deadline = performance.now() + FINAL_TIMEOUT_MS;
  const undone = await Promise.all(
    cluster.names.map(async (name): Promise<string[]> => {
      const options: ClientOptions = {
        api,
        interrupts: false,
        seed: 0,
        endpoints: [cluster.endpointOf(name, api)],
        connect: {
          ...cluster.credentials,
          followLeader: false,
          connectTimeoutMs: FINAL_TIMEOUT_MS,
          sessionTtlMs: FINAL_TIMEOUT_MS,
        },
        operationTimeoutMs: OPERATION_TIMEOUT_MS,
      };
      let opened: Client | undefined;
      try {
        const client = await openLocalClient(workload, options, signal);
        opened = client;
        const operations = workload.finalGenerator(keys);
        const process = api === "native" ? `final-${name}` : `final-${api}-${name}`;
        let undone = 0;
        for (const invoke of operations) {
          let type: string = "fail";
          while (type !== "ok" && performance.now() < deadline && !signal.aborted) {
            const completion = await recordOperation(process, api, invoke, history, () =>
              client.perform(invoke),
            );
            type = completion.type;
            if (type !== "ok") await pauseFor(RETRY_PAUSE_MS, signal);
          }
          if (type !== "ok") undone += 1;
        }
        if (undone === 0) return [];
        return [
          `${workload.name}: ${undone} of ${operations.length} final operations at ${name} did not succeed`,
        ];
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        return [`no session for final operations at ${name}: ${error.message}`];
      } finally {
        await opened?.close();
      }
    }),
  );
  return undone.flat();
}
