import { directoryOf } from "#common/key-paths";
import { clientsOf } from "#common/recipes/contender-details";
import { eachPermitted } from "#common/recipes/each-limited";
import { searchPaths } from "#common/recipes/path-search";
import { indicatesService, mayBeInstance, parseInstance } from "#common/recipes/service-instances";
import type { Quorate } from "#sdk";
import { filterOption, matches } from "../../arguments/filter-option.ts";
import { withClient } from "../../client/client.ts";
import { storeReader } from "../../client/store-reader.ts";
import { defineCommand } from "../../command.ts";
import { instanceCells, instanceTable, type ListedInstance } from "../../output/instance-table.ts";
import { reportOmissions } from "../../output/omissions.ts";
import { listEntries } from "../keys/listing.ts";

/** `quorate service ls [SERVICE]`: lists the registered instances of one service or of all services. */
export const serviceList = defineCommand({
  name: "service ls",
  summary: "Show the instances of a service, or of all services",
  details:
    "When listing several services, a directory counts as a service if it is below /services, or contains a leased key whose value is an address.",
  positionals: {
    service: { describe: "The service; without it, all services", completes: "key", directory: true },
  },
  options: {
    recursive: { type: "boolean", short: "r", describe: "List all services at and below SERVICE" },
    ...filterOption,
  },
  paged: true,
  examples: [
    [
      "quorate service ls /services/orders --output json",
      'Print JSON of the form {"service", "instances": [{id, address, status, weight, load, metadata}]}',
    ],
    [
      "quorate service ls --filter unhealthy",
      "List the unhealthy instances of all services, with the reasons",
    ],
  ],
  async run(argv, context) {
    const { service = "/", filter } = argv;
    const isRecursive = argv.recursive || service === "/";
    const { all, partial } = await withClient(context, { session: "none" }, async (client) => {
      const found: { readonly instance: ListedInstance; readonly lease: number }[] = [];
      const services = isRecursive ? await servicesBelow(client, service) : { found: [service], isAll: true };
      const read = async (path: string) => ({ path, entries: await listEntries(client, path, {}) });
      const listed = isRecursive
        ? await eachPermitted(services.found, read)
        : { found: [await read(service)], isAll: true };
      for (const { path, entries } of listed.found) {
        for (const entry of entries) {
          const details = parseInstance(entry.text());
          if (details === undefined) continue;
          const id = entry.path.slice(path.length + 1);
          found.push({
            instance: { ...(isRecursive && { service: path }), id, ...details },
            lease: entry.lease,
          });
        }
      }
      const clients = await clientsOf(
        client,
        found.map(({ lease }) => lease),
      );
      const all = found.map(({ instance, lease }) => ({ ...instance, client: clients.get(lease) }));
      return { all, partial: !services.isAll || !listed.isAll };
    });
    if (partial) reportOmissions(context.terminal, "services", service, all.length);
    const instances = all.filter((instance) => matches(filter, instanceCells(instance)));
    const none =
      all.length > 0
        ? "no instance matches --filter"
        : `no instances ${isRecursive ? "below" : "of"} ${service}`;
    context.output.document(
      { service, instances, ...(partial && { partial }) },
      () =>
        `${instances.length === 0 ? none : instanceTable(instances, context.terminal.columns).join("\n")}\n`,
      instances,
    );
  },
});

/** Searches the names that the user may list, and reads values only for keys that may be service instances. */
async function servicesBelow(client: Quorate, root: string): Promise<{ found: string[]; isAll: boolean }> {
  const candidates = new Map<string, boolean>();
  const { isPartial } = await searchPaths(storeReader(client).names, root, (path, isLeased) => {
    if (mayBeInstance(path, isLeased)) candidates.set(path, isLeased);
    return undefined;
  });
  const byDirectory = Map.groupBy([...candidates.keys()].sort(), directoryOf);
  const { found, isAll } = await eachPermitted([...byDirectory], async ([directory, paths]) => {
    for (const path of paths) {
      const text = (await client.get(path))?.text() ?? "";
      if (indicatesService(path, candidates.get(path) === true, text)) return directory;
    }
    return undefined;
  });
  return { found: found.sort(), isAll: isAll && !isPartial };
}
