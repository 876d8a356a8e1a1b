import type { JsonObject } from "@bufbuild/protobuf";
import { directoryOf, nameOf } from "#common/key-paths";
import {
  indicatesService,
  mayBeInstance,
  parseInstance,
  servicesRoot,
} from "#common/recipes/service-instances";
import { pathOf } from "../../operations/path.ts";
import type { Entry } from "../../state-machine/index.ts";
import { valueText } from "./console-client.ts";
import type { Finder } from "./finder.ts";

/** Maximum instances returned per service. */
const INSTANCES_MAX = 1_000;
/** The keys that are read to decide whether a directory outside /services is a service. */
const SAMPLED_KEYS = 200;

/**
 * Finds the services, each with the instances that the SDK's `discover` returns. A path that the user has
 * given counts as a service, whatever its keys look like.
 */
export async function services(finder: Finder): Promise<JsonObject[]> {
  const usual = await finder.find(
    (path) => (mayBeInstance(path, false) ? directoryOf(path) : undefined),
    "read",
    servicesRoot,
  );
  const leased = await finder.findLeased((path) => mayBeInstance(path, true) && !mayBeInstance(path, false));
  const certain = new Set([...usual, ...(finder.path === "" ? [] : [finder.path])]);
  return await finder.each([...new Set([...certain, ...leased])], async (path) => {
    const read = async (limit: number): Promise<{ entries: Entry[]; more: boolean }> => {
      const { nodes, more } = await finder.reader.list(path, { limit, uncounted: true });
      return { entries: nodes.flatMap(({ entry }) => entry ?? []), more };
    };
    if (!certain.has(path)) {
      const sample = await read(SAMPLED_KEYS);
      if (!sample.entries.some(looksLikeInstance)) {
        if (sample.more) finder.omit();
        return undefined;
      }
    }
    const { entries, more } = await read(INSTANCES_MAX);
    const instances = entries.flatMap(instanceIn);
    return instances.length === 0 ? undefined : { path, instances, more };
  });
}

function looksLikeInstance(entry: Entry): boolean {
  return indicatesService(pathOf(entry.key), entry.lease !== 0, valueText(entry));
}

function instanceIn(entry: Entry): JsonObject[] {
  const instance = parseInstance(valueText(entry));
  if (instance === undefined) return [];
  return [{ ...instance, id: nameOf(pathOf(entry.key)), leaseId: String(entry.lease) }];
}
