import { RequestError } from "../../operations/errors.ts";
import type { Entry } from "../../state-machine/index.ts";
import { Finder } from "./finder.ts";
import { fakeReader } from "./reader.test-support.ts";

/** A finder on a fake node with these entries. With `may`, authentication is on. */
export function finderOf(
  entries: readonly Entry[],
  { path = "", may = undefined, isSession = (_id: number) => true, listsMax = Number.POSITIVE_INFINITY } = {},
): Finder {
  const sorted = entries.toSorted((a, b) => (a.key < b.key ? -1 : 1));
  let lists = 0;
  const reader = fakeReader({
    get: (key) => sorted.find((entry) => entry.key === key),
    call(_listNames, { path, after, limit }) {
      if (++lists > listsMax) throw new RequestError("OVERLOADED", "over the rate", 0, 100);
      const prefix = path === "etcd:" ? "" : `${path}/`;
      const names = sorted
        .filter(({ key }) => key.startsWith(prefix) && key > after && may?.("list", { key }) !== false)
        .map(({ key, lease }) => ({ path: key, leased: lease !== 0 }));
      return { names: names.slice(0, Number(limit)), more: names.length > limit };
    },
    list(directory, { recursive, after = "", limit }) {
      if (++lists > listsMax) throw new RequestError("OVERLOADED", "over the rate", 0, 100);
      const prefix = directory === "/" ? "/" : `${directory}/`;
      const nodes = new Map();
      for (const entry of sorted.filter(({ key }) => key.startsWith(prefix))) {
        const child = recursive ? entry.key : prefix + entry.key.slice(prefix.length).split("/")[0];
        if (child > after && !nodes.has(child))
          nodes.set(child, { path: child, entry: child === entry.key ? entry : undefined });
      }
      return { nodes: [...nodes.values()].slice(0, limit), more: nodes.size > limit };
    },
  });
  const leases = [...Map.groupBy(sorted, ({ lease }) => lease)]
    .map(([id, own]) => ({
      id,
      isSession: isSession(id),
      keys: (from = "") => own.map(({ key }) => key).filter((key) => key >= from),
    }))
    .sort((a, b) => a.id - b.id);
  const view = { leasesAfter: (after, max) => leases.filter(({ id }) => id > after).slice(0, max) };
  const auth = {
    isOn: may !== undefined,
    person: () => ({ may }),
  };
  return new Finder({ reader, path, user: "ann", state: { auth, afterApply: async (read) => read(view) } });
}
