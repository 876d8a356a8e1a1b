import { isCallError } from "../apis/call-error.ts";
import { interrupted, isInterruption } from "../apis/interruptions.ts";
import type { Limits } from "../apis/limits.ts";
import { nativeStore } from "../apis/native-store.ts";
import type { Store } from "../apis/store.ts";
import type { CallContext, Completion, EtcdPerform, Invoke, NativePerform } from "./workload.ts";

/**
 * Performs one operation; rejects with the API's error if it did not succeed. Calls `onWait` when it starts
 * to wait on purpose, as for a held lock: neither that time nor a timeout says anything about the cluster.
 */
type Perform<Client, Context> = (
  client: Client,
  invoke: Invoke,
  context: Context,
  onWait: () => void,
) => Promise<Completion>;

/**
 * Creates the client function of a workload. Any error other than an unknown outcome is recorded as "did not
 * happen", so the history is illegal if that operation takes effect anyway. A failed read (a function in
 * `reads`) is always recorded as failed, never as unknown.
 */
export function clientOf<Client, Context>(
  reads: readonly string[],
  perform: Perform<Client, Context>,
): (client: Client, invoke: Invoke, context: Context) => Promise<Completion> {
  return async (client, invoke, context) => {
    let waitsSinceMs: number | undefined;
    const onWait = (): void => {
      waitsSinceMs ??= performance.now();
    };
    const ownWait = () => waitsSinceMs !== undefined && { ownWaitMs: performance.now() - waitsSinceMs };
    try {
      return { ...(await perform(client, invoke, context, onWait)), ...ownWait() };
    } catch (error) {
      if (!isCallError(error)) throw error;
      const unknown = error.outcome === "unknown" && !reads.includes(invoke.f);
      const failure = { type: unknown ? "info" : "fail", error: `${error.code}: ${error.message}` } as const;
      if (isInterruption(error)) return { ...failure, expected: true };
      const wait = error.code === "DEADLINE_EXCEEDED" && ownWait();
      return wait ? { ...failure, ...wait, expected: true } : failure;
    }
  };
}

/**
 * The clients of a workload that runs through both APIs. Some of their calls are interrupted. `perform` gets
 * the same store for every operation of a client.
 */
export function storeClients(
  reads: readonly string[],
  perform: Perform<Store, Limits>,
): { readonly client: NativePerform; readonly etcdClient: EtcdPerform } {
  const client = clientOf(reads, perform);
  const stores = new WeakMap<object, Store>();
  const through = (owner: object, plain: () => Store, invoke: Invoke, context: CallContext) => {
    const store = stores.getOrInsertComputed(owner, () => interrupted(plain(), context.interruptions));
    return client(store, invoke, { timeoutMs: context.timeoutMs });
  };
  return {
    client: (quorate, invoke, context) => through(quorate, () => nativeStore(quorate), invoke, context),
    etcdClient: (session, invoke, context) => through(session, () => session.store, invoke, context),
  };
}

/**
 * Builds the error for an operation that the workload does not implement, which indicates a bug in its
 * generator.
 */
export function noSuchFunction(workload: string, { f }: Invoke): TypeError {
  return new TypeError(`the ${workload} workload has no ${f}`);
}
