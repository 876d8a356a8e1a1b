import { textOf } from "../invariants/entry-text.ts";
import type { ReferenceHistory } from "../invariants/reference-history.ts";
import { sameSeen } from "../invariants/same.ts";
import { violated } from "../invariants/violation.ts";
import type { ClientEvent } from "../observation.ts";
import { configPath } from "../workload/copies.ts";

type CacheSeen = Extract<ClientEvent, { kind: "cacheSeen" }>;
type ConfigSeen = Extract<ClientEvent, { kind: "configSeen" }>;
type ConfigPublished = Extract<ClientEvent, { kind: "configPublished" }>;

/**
 * COPY, for local copies of a subtree:
 *
 * - Whenever it is read, a cache equals the subtree at the cache's revision: no entry is missing or left
 *   over, and no transaction is split.
 * - The documents of a configuration are valid and match its revision.
 * - A publish overwrites only versions that the publisher had seen, and is stored unchanged.
 * - A cache that reports having reached a revision reflects that revision.
 * - The revision of a cache or configuration never decreases.
 * - At the end of a settled run, a cache has every change.
 */
export class Copies {
  readonly #history: ReferenceHistory;
  readonly #seen = new Map<number, CacheSeen | ConfigSeen>();
  #count = 0;

  constructor(history: ReferenceHistory) {
    this.#history = history;
  }

  /** How often a cache or configuration was checked. */
  get count(): number {
    return this.#count;
  }

  cache(event: CacheSeen): void {
    this.#advances(event);
    const { copy, client, revision, reached } = event;
    if (revision < reached) {
      violated("COPY", `cache ${copy} of ${client} is told to be at ${reached}, and shows ${revision}`);
    }
    this.#checkWhole(event, event.revision);
  }

  config(event: ConfigSeen): void {
    this.#advances(event);
    this.#checkDocuments(event);
  }

  published(event: ConfigPublished): void {
    this.#checkDocuments(event);
    const { client, copy, ifRevision, revision, documents } = event;
    for (const name of Object.keys(documents)) {
      const key = `${configPath}/${name}`;
      const replaced = this.#history.entryAt(key, revision - 1)?.modRevision ?? 0;
      if (replaced <= ifRevision) continue;
      violated("COPY", `${client} replaced ${name} of revision ${replaced}, and had seen ${ifRevision}`, {
        copy,
        client,
        name,
        ifRevision,
        revision,
        replaced,
      });
    }
  }

  #checkDocuments({ client, copy, revision, documents }: ConfigSeen | ConfigPublished): void {
    for (const [name, value] of Object.entries(documents)) {
      const text = textOf(this.#history.entryAt(`${configPath}/${name}`, revision));
      if (value === (text === undefined ? 0 : numberOf(text))) continue;
      violated(
        "COPY",
        `configuration ${copy} of ${client} shows ${name} as it was not at revision ${revision}`,
        {
          copy,
          client,
          name,
          revision,
          shown: value,
          stored: text,
        },
      );
    }
  }

  ended(copy: number): void {
    this.#seen.delete(copy);
  }

  /** Records that the client can no longer receive updates. */
  outOfReach(client: string): void {
    for (const [copy, seen] of this.#seen) if (seen.client === client) this.#seen.delete(copy);
  }

  /** Checks that every cache is up to date. Called at the end of the run, with all faults healed. */
  checkComplete(): void {
    for (const seen of this.#seen.values()) {
      if (seen.kind === "cacheSeen") this.#checkWhole(seen, this.#history.revision);
    }
  }

  #advances(event: CacheSeen | ConfigSeen): void {
    this.#count += 1;
    const { copy, client, revision } = event;
    const before = this.#seen.get(copy)?.revision ?? 0;
    this.#seen.set(copy, event);
    if (revision < before || revision > this.#history.revision) {
      violated("COPY", `copy ${copy} of ${client} is at revision ${revision} after ${before}`, {
        copy,
        client,
        revision,
        before,
      });
    }
  }

  #checkWhole({ copy, client, path, entries }: CacheSeen, revision: number): void {
    const held = new Map(entries.map((entry) => [entry.path, entry]));
    for (const key of this.#history.keys()) {
      if (key !== path && !key.startsWith(`${path}/`)) continue;
      const entry = this.#history.entryAt(key, revision);
      const seen = held.get(key);
      held.delete(key);
      if (sameSeen(entry, seen)) continue;
      violated("COPY", `cache ${copy} of ${client} has ${key} as it was not at revision ${revision}`, {
        copy,
        client,
        key,
        revision,
        held: seen?.modRevision,
        stored: entry?.modRevision,
      });
    }
    const [extra] = held.keys();
    if (extra !== undefined)
      violated("COPY", `cache ${copy} of ${client} has ${extra}, which never was`, { copy });
  }
}

/** Parses a document as a reader would. Returns undefined if it is invalid. */
function numberOf(text: string): number | undefined {
  const value = Number(text);
  return Number.isNaN(value) ? undefined : value;
}
