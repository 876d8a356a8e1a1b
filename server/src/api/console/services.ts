import type { JsonObject } from "@bufbuild/protobuf";
import { eachLimited } from "@quorate/common/recipes/each-limited";
import {
  indicatesService,
  mayBeInstance,
  parseInstance,
  servicesRoot,
} from "@quorate/common/recipes/service-instances";
import { pathOf } from "../../operations/path.js";
import type { Entry } from "../../state-machine/index.js";
import { valueText } from "./console-client.js";
import { directoryOf, type Finder, nameOf } from "./finder.js";

/** Maximum instances returned per service. */
const INSTANCES_MAX = 1_000;
/** The keys that are read to decide whether a directory outside /services is a service. */
const SAMPLED_KEYS = 200;

/**
 * Finds the services, each with the instances that the SDK's `discover` returns. A path that the user has
 * given counts as a service, whatever its keys look like.
 */
export async function services(finder: Finder): Promise<JsonObject> {
  const usual = await finder.find(
    (path) => (mayBeInstance(path, false) ? directoryOf(path) : undefined),
    servicesRoot,
  );
  const leased = await finder.findLeased((path) => mayBeInstance(path, true) && !mayBeInstance(path, false));
  let isAll = usual.isAll && leased.isAll;
  const entriesIn = async (path: string, limit: number): Promise<{ entries: Entry[]; more: boolean }> => {
    const { nodes, more } = await finder.reader.list(path, { limit, uncounted: true });
    return { entries: nodes.flatMap(({ entry }) => entry ?? []), more };
  };
  const others = await eachLimited(leased.found, async (path) => {
    const { entries, more } = await entriesIn(path, SAMPLED_KEYS);
    if (entries.some((entry) => indicatesService(pathOf(entry.key), entry.lease !== 0, valueText(entry))))
      return [path];
    isAll &&= !more;
    return [];
  });
  const paths = new Set([...usual.found, ...others.flat(), ...(finder.path === "" ? [] : [finder.path])]);
  const found = await eachLimited([...paths], async (path) => {
    const { entries, more } = await entriesIn(path, INSTANCES_MAX);
    return { path, instances: entries.flatMap(instanceIn), more };
  });
  return { found: found.filter(({ instances }) => instances.length > 0), isAll };
}

function instanceIn(entry: Entry): JsonObject[] {
  const instance = parseInstance(valueText(entry));
  if (instance === undefined) return [];
  return [{ ...instance, id: nameOf(pathOf(entry.key)), leaseId: String(entry.lease) }];
}
