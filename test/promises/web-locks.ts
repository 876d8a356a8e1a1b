import { once } from "node:events";
import { isDeepStrictEqual } from "node:util";
import { connect, type Ownership, type Quorate, type WebLock } from "#sdk";
import { longClientTimeouts } from "../cluster/long-timeouts.ts";

/** The Web Locks in a release's data, and the result of `query` when they were stored. */
export interface WebLocks {
  readonly directory: string;
  readonly held: readonly { readonly fence: Ownership }[];
  readonly query: unknown;
}

/** Acquires Web Locks whose names need escaping, and holds them until the client is closed. */
export async function writeWebLocks(client: Quorate): Promise<WebLocks> {
  const directory = "/locks/web";
  const locks = client.lockManager(directory);
  const held: { fence: Ownership }[] = [];
  for (const name of ["a/b%c", "", ".."]) {
    const fence = await new Promise<Ownership>((resolve, reject) => {
      const hold = ({ key, token, signal }: WebLock): Promise<unknown> => {
        resolve({ key, token });
        return once(signal, "abort");
      };
      locks.request(name, hold).catch(reject);
    });
    held.push({ fence });
  }
  return { directory, held, query: await locks.query() };
}

/**
 * Reports whether `query` lists other Web Locks than were stored.
 * @throws QuorateError if the fence of one of them is rejected.
 */
export async function brokenWebLocks(
  endpoint: string,
  { directory, held, query }: WebLocks,
): Promise<string[]> {
  await using client = await connect(endpoint, longClientTimeouts);
  for (const { fence } of held) await client.put("/fenced", "", { fence });
  const found = await client.lockManager(directory).query();
  return isDeepStrictEqual(found, query) ? [] : [`the stored Web Locks are ${JSON.stringify(found)}`];
}
