import { QuorateError, type Transaction } from "#sdk";
import type { ClientContext } from "./client.ts";

/** Accounts between which clients transfer money. Overdrafts are allowed, and the total is always 0. */
export const accounts = ["/x/a", "/x/b", "/x/c"] as const;
/** Two keys for detecting write skew, modelled on guards: either may go off duty, but never both. */
export const guards = ["/g/a", "/g/b"] as const;
/** The key to which each transaction writes its unique tag. */
export const tagPath = "/x/tag";

/** Probability of a write-skew transaction on `guards`, instead of a transfer between accounts. */
const RELIEVES_CHANCE = 0.4;

/** Read-modify-write transactions that contend for the same keys. */
export async function runTransactions(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(thinkMs));
    if (stopping()) return;
    const tag = recorder.freshValue();
    const work = random.chance(RELIEVES_CHANCE) ? relieve(context) : move(context);
    try {
      await quorate.transact(async (tx) => {
        await work(tx);
        tx.put(tagPath, tag);
      });
      recorder.tell({ kind: "transacted", tag });
    } catch (error) {
      recorder.failed("transact", error);
      if (error instanceof QuorateError && error.outcome === "did-not-happen")
        recorder.tell({ kind: "transactionRefused", tag });
    }
  }
}

function move({ random, recorder }: ClientContext): (tx: Transaction) => Promise<void> {
  const [from, to, third] = random.shuffled(accounts);
  const amount = random.integer(1, 9);
  return async (tx) => {
    if (from === undefined || to === undefined || third === undefined) return;
    const [source, target, other] = [
      await balance(tx, from),
      await balance(tx, to),
      await balance(tx, third),
    ];
    recorder.tell({ kind: "balancesRead", total: source + target + other });
    tx.put(from, String(source - amount));
    tx.put(to, String(target + amount));
  };
}

async function balance(tx: Transaction, path: string): Promise<number> {
  return Number((await tx.get(path))?.text() ?? 0);
}

/** Returns a transaction that writes one key based on the value of another. */
function relieve({ random }: ClientContext): (tx: Transaction) => Promise<void> {
  const [own, other] = random.shuffled(guards);
  return async (tx) => {
    if (own === undefined || other === undefined) return;
    const isOff = async (path: string): Promise<boolean> => (await tx.get(path))?.text() === "off";
    const goesOff = !(await isOff(own)) && !(await isOff(other));
    tx.put(own, goesOff ? "off" : "on");
  };
}
