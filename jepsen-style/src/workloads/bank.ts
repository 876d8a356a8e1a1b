import { compare, op, type Quorate } from "#sdk";
import { callsOf } from "./situation.ts";
import type { Completion, Workload } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** The key prefix for this workload. Each bank is a directory whose children are the accounts. */
const PREFIX = "/jepsen/bank/";

/** The accounts of each bank. There are few, so that transfers conflict. */
const ACCOUNTS = ["a", "b", "c", "d"];

/** The balance of an account that was never written. */
const BALANCE_INITIAL = 100;

/** The largest transfer: large enough that some are refused. */
const AMOUNT_MAX = 60;

/** The fraction of operations that read all balances. */
const READ_SHARE = 0.4;

interface Account {
  readonly balance: number;
  readonly modRevision: number;
}

async function readAccounts(
  quorate: Quorate,
  bank: string,
  timeoutMs: number,
): Promise<Map<string, Account>> {
  const { nodes } = await quorate.list(bank, { timeoutMs });
  const written = new Map(nodes.map(({ path, entry }) => [path.slice(bank.length + 1), entry]));
  return new Map(
    ACCOUNTS.map((name) => {
      const entry = written.get(name);
      const balance = entry === undefined ? BALANCE_INITIAL : Number(entry.text());
      return [name, { balance, modRevision: entry?.modRevision ?? 0 }];
    }),
  );
}

interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** Reads both accounts, and writes them if neither changed meanwhile. */
async function transfer(
  quorate: Quorate,
  bank: string,
  value: Transfer,
  timeoutMs: number,
): Promise<Completion> {
  const accounts = await readAccounts(quorate, bank, timeoutMs);
  const from = accounts.get(value.from);
  const to = accounts.get(value.to);
  if (from === undefined || to === undefined) throw new TypeError(`no account for ${JSON.stringify(value)}`);
  if (from.balance < value.amount) return { type: "ok", value, result: false };
  const paths = { from: `${bank}/${value.from}`, to: `${bank}/${value.to}` };
  const { succeeded } = await quorate.txn(
    {
      compares: [
        compare.modRevision(paths.from).equals(from.modRevision),
        compare.modRevision(paths.to).equals(to.modRevision),
      ],
      then: [
        op.put(paths.from, String(from.balance - value.amount)),
        op.put(paths.to, String(to.balance + value.amount)),
      ],
    },
    { timeoutMs },
  );
  return succeeded
    ? { type: "ok", value }
    : { type: "fail", error: "another client changed an account", expected: true };
}

/**
 * Banks under `/jepsen/bank`. Transactions move money between accounts, and every read of all accounts must
 * show the same total.
 */
export const bankWorkload: Workload = {
  name: "bank",
  functions: ["transfer", "read"],
  situations: () => [callsOf("read", "lists of balances", "all with the same sum")],
  client: clientOf(["read"], async (quorate, invoke, { timeoutMs }) => {
    const bank = PREFIX + invoke.key;
    switch (invoke.f) {
      case "transfer":
        return transfer(quorate, bank, invoke.value as Transfer, timeoutMs);
      case "read": {
        const accounts = await readAccounts(quorate, bank, timeoutMs);
        const balances = [...accounts].map(([name, { balance }]) => [name, balance] as const);
        return { type: "ok", value: Object.fromEntries(balances) };
      }
      default:
        throw noSuchFunction("bank", invoke);
    }
  }),
  generator: (_, keys, random) => ({
    next: () => {
      const key = random.pick(keys);
      if (random.chance(READ_SHARE)) return { f: "read", key, value: null };
      const [from = "a", to = "b"] = random.shuffle(ACCOUNTS);
      return { f: "transfer", key, value: { from, to, amount: 1 + random.below(AMOUNT_MAX) } };
    },
    completed: () => undefined,
  }),
  finalGenerator: (keys) => keys.map((key) => ({ f: "read", key, value: null })),
  model: { name: "bank", initial: Object.fromEntries(ACCOUNTS.map((name) => [name, BALANCE_INITIAL])) },
};
