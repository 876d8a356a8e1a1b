import { type LockCall, observesLock, tokenMismatch } from "./lock.ts";
import type { Model } from "./model.ts";
import { modelOf } from "./object.ts";

/**
 * The state of a fenced semaphore: the last token issued, and the holders whose accepted writes are not all
 * linearized yet.
 */
interface State {
  readonly last: number;
  /** The number of accepted writes not yet linearized, by token. */
  readonly holders: ReadonlyMap<number, number>;
}

function textOf({ last, holders }: State): string {
  return JSON.stringify([last, ...holders]);
}

function stateOf(text: string): State {
  const [last, ...holders] = JSON.parse(text) as [number, ...[number, number][]];
  return { last, holders: new Map(holders) };
}

/**
 * Models one semaphore per key, with the given number of permits. Fencing tokens increase from holder to
 * holder, and a write is accepted only with the token of a current holder. A holder may lose its permit at
 * any time, so the exact holders are unknown. However, a holder whose write is accepted later must still have
 * its permit now, and the number of such holders must not exceed the permits.
 */
export function permitsModel(permits: number): Model<LockCall> {
  return modelOf<LockCall>({
    name: "permits",
    behaviour: (calls) => {
      const accepted = new Map<number, number>();
      for (const call of calls) {
        if (call.f === "write" && call.accepted === true) {
          accepted.set(call.token, (accepted.get(call.token) ?? 0) + 1);
        }
      }
      const step = (text: string, call: LockCall): string | undefined => {
        const { last, holders } = stateOf(text);
        const after = new Map(holders);
        switch (call.f) {
          case "acquire": {
            const { token } = call;
            if (token === undefined || token <= last || holders.size >= permits) return undefined;
            const toCome = accepted.get(token);
            if (toCome !== undefined) after.set(token, toCome);
            return textOf({ last: token, holders: after });
          }
          case "write": {
            if (call.accepted === undefined) return text;
            const toCome = holders.get(call.token);
            if (toCome === undefined) return undefined;
            if (toCome === 1) after.delete(call.token);
            else after.set(call.token, toCome - 1);
            return textOf({ last, holders: after });
          }
          case "release":
            return holders.has(call.token) ? undefined : text;
        }
      };
      // The initial token is below 0, since some systems issue tokens from 0.
      return { initial: textOf({ last: Number.MIN_SAFE_INTEGER, holders: new Map() }), step };
    },
    readsOnly: (call) => call.f === "write" && call.accepted === undefined,
    describe: (call) => {
      if (call.f === "acquire") return `acquire a permit -> token ${call.token ?? "unknown"}`;
      if (call.f === "release") return `release token ${call.token}`;
      return `write under token ${call.token} -> ${call.accepted === true ? "accepted" : "refused or unknown"}`;
    },
    describeStateAfter: (calls) => {
      const last = calls.findLast(({ f }) => f === "acquire");
      const given =
        last === undefined ? "no token issued yet" : `the last permit issued has token ${last.token}`;
      return `${permits} permits, ${given}`;
    },
    mismatch: (before, call) =>
      tokenMismatch(before, call) ??
      (call.f === "acquire"
        ? `expected to wait, got a permit while ${permits} holders have accepted writes to come`
        : "expected no accepted write after the release, got one"),
    observes: observesLock,
    // Drop acquisitions with an unknown token, which the client cannot have used, and writes with an unknown
    // outcome, which nothing observes.
    prune: (operations) =>
      operations.filter(({ call, completedAt }) =>
        call.f === "acquire" ? call.token !== undefined : call.f !== "write" || completedAt !== undefined,
      ),
  });
}
