import { createHash } from "node:crypto";
import type { Quorate, Right } from "#sdk";
import type { EtcdClient } from "../etcd-client.ts";

/** Clients for both APIs, authenticated as an administrator. */
export interface Clients {
  readonly quorate: Quorate;
  readonly etcd: EtcdClient;
}

/** Key segments: some valid in paths, and some valid only in etcd keys. */
const segments = ["a", "b", "a-b", "ü", "𝄞", "x y", "100%", "%41", "\u2028", '"\\', "etcd:a", "#", "\ufeff"];
const strangeBytes = [
  "/",
  "//",
  "app/",
  "/a/",
  "/../",
  "\0",
  "\x01",
  "\x02",
  "\n",
  "\xff",
  "\xc3",
  "%",
  "etcd:",
  "a",
];
const texts = [
  "",
  "null",
  "1e3",
  " x ",
  "\ufeffa",
  "a\r\nb\n",
  "\u2028\u0085",
  "ü𝄞",
  "\0",
  '{"auth":1}',
  "- a: #",
];
const rights: readonly Right[] = ["list", "read", "watch", "write", "delete", "quota"];

/**
 * Writes random keys, leases, users, roles and quotas through both APIs. The data is determined by the seed.
 */
export class RandomStore {
  readonly #seed: number;
  #draws = 0;

  constructor(seed: number) {
    this.#seed = seed;
  }

  async write(clients: Clients): Promise<void> {
    await this.#keys(clients, await this.#leases(clients, await this.#users(clients)));
    for (const path of ["/", this.#path(), `/${this.#pick(segments)}`, "etcd:app"]) {
      // Set quotas after writing the keys, so that some subtrees exceed them.
      await clients.quorate.quota.set(path, {
        keysMax: 1 + this.#below(500),
        bytesMax: this.#below(2) * 1e9,
      });
    }
  }

  /** Creates the users, and returns a token for each native Quorate user. */
  async #users({ quorate, etcd }: Clients): Promise<string[]> {
    const tokens: string[] = [];
    for (let at = 0; at < 4; at += 1) {
      const [own, theirs] = [`own.${at}`, `etcd-${at}`];
      const rules = this.#some(3, () => ({
        path: this.#path(),
        rights: [this.#pick(rights)],
        recursive: this.#below(2) === 0,
        deny: this.#below(3) === 0,
      }));
      await quorate.auth.setRole(own, { rules });
      await etcd.call("roleAdd", { name: theirs });
      for (const key of [Buffer.from("app"), ...this.#some(3, () => this.#bytes())]) {
        const prefix = {
          key: Buffer.concat([key, Buffer.from("/")]),
          rangeEnd: Buffer.concat([key, Buffer.from("0")]),
        };
        const range = this.#below(3) === 0 ? { key } : prefix;
        await etcd.call("roleGrantPermission", {
          name: theirs,
          perm: { permType: this.#below(3) as 0 | 1 | 2, ...range },
        });
      }
      await quorate.auth.setUser(own, [own, theirs], { requestsPerSecondMax: 1_000 + this.#below(1_000) });
      tokens.push((await quorate.auth.createToken(own, { note: this.#pick(segments) })).secret);
      // Only one user gets a password, because hashing is slow.
      const credentials = at === 0 ? { password: "correct horse" } : { options: { noPassword: true } };
      await etcd.call("userAdd", { name: theirs, ...credentials });
      await etcd.call("userGrantRole", { user: theirs, role: this.#pick([own, theirs]) });
    }
    return tokens;
  }

  async #leases({ quorate, etcd }: Clients, tokens: readonly string[]): Promise<number[]> {
    const ids: number[] = [];
    for (const [at, token] of tokens.entries()) {
      const TTL = this.#pick([3_600n, 2_592_000n, 9_000_000_000n]);
      const chosen = BigInt(this.#pick([1_000, 2 ** 32, 2 ** 52]) - at);
      for (const ID of [0n, chosen])
        ids.push(Number((await etcd.withToken(token).call("leaseGrant", { TTL, ID })).ID));
      ids.push((await quorate.grantLease(3_600_000 + this.#below(1_000))).id);
    }
    // Leave one lease without keys.
    return ids.slice(1);
  }

  async #keys({ quorate, etcd }: Clients, leases: readonly number[]): Promise<void> {
    for (let at = 0; at < 160; at += 1) {
      const lease = this.#below(3) === 0 ? this.#pick(leases) : 0;
      const value = this.#below(3) === 0 ? this.#bytes() : Buffer.from(this.#pick(texts));
      const kind = this.#below(10);
      if (kind < 5) await etcd.call("put", { key: this.#bytes(), value, lease: BigInt(lease) });
      else if (kind < 9)
        await quorate.put(this.#path(), value, { sequential: kind === 8, ...(lease > 0 && { lease }) });
      else await quorate.delete(this.#path());
    }
  }

  #path(): string {
    return `/${this.#some(3, () => this.#pick(segments)).join("/")}`;
  }

  #bytes(): Buffer {
    return Buffer.from(this.#some(4, () => this.#pick(strangeBytes)).join(""), "latin1");
  }

  /** Generates between one and `most` items. */
  #some<Item>(most: number, make: () => Item): Item[] {
    return Array.from({ length: 1 + this.#below(most) }, make);
  }

  #pick<Item>(items: readonly Item[]): Item {
    const item = items[this.#below(items.length)];
    if (item === undefined) throw new Error("there is nothing to pick from");
    return item;
  }

  #below(limit: number): number {
    this.#draws += 1;
    return createHash("sha256").update(`${this.#seed} ${this.#draws}`).digest().readUInt32BE() % limit;
  }
}
