import type { Quorate } from "#sdk";
import { sleep } from "../../eventually.ts";
import type { Random } from "../../simulator/world/random.ts";
import { type History, now } from "./history.ts";

const options = { timeoutMs: 10_000 };

/** Competes with the Go clients for their mutex or their election, until the signal is aborted. */
export async function contend(
  client: Quorate,
  kind: "mutex" | "election",
  history: History,
  random: Random,
  signal: AbortSignal,
): Promise<void> {
  const key = `/driver/${kind}`;
  const round = async (): Promise<void> => {
    let invokedAt = now();
    await using fence = await (kind === "election"
      ? client.campaign(key, "sdk", options)
      : client[random.pick(["lock", "writeLock"] as const)](key, options));
    const { token } = fence;
    history.add({ kind: "lock", invokedAt, completedAt: now(), call: { f: "acquire", key, token } });
    const leader = kind === "election" ? (await client.leader(key))?.token : token;
    await sleep(random.integer(0, 100));
    invokedAt = now();
    await client.put("/driver/data", "sdk", { fence });
    history.add({
      kind: "lock",
      invokedAt,
      completedAt: now(),
      call: { f: "write", key, token, accepted: true },
    });
    if (leader !== token)
      history.add({ kind: "violation", text: `election: ${leader} is reported while ${token} leads` });
    history.add({ kind: "covered", text: `sdk ${kind}` });
  };
  while (!signal.aborted) {
    // Errors are expected during faults. The run fails only if no round succeeds.
    await round().catch(() => undefined);
    await sleep(random.integer(10, 100));
  }
}
