import { formatClient } from "#common/client-info";
import type { ClientInfo, ServiceInstance } from "#sdk";
import { escapeLine } from "./control-characters.ts";
import { type Column, tableLines } from "./table.ts";

/** A service instance, with the service's name if several are listed, and its client process if known. */
export interface ListedInstance extends ServiceInstance {
  readonly service?: string;
  readonly client?: ClientInfo | undefined;
}

const columns: readonly Column[] = [
  { heading: "SERVICE", align: "left" },
  { heading: "ID", align: "left" },
  { heading: "ADDRESS", align: "left" },
  { heading: "STATUS", align: "left" },
  { heading: "WEIGHT", align: "right", optional: true },
  { heading: "LOAD", align: "right", optional: true },
  { heading: "METADATA", align: "left", optional: true },
  { heading: "CLIENT", align: "left", optional: true },
  { heading: "REASON", align: "left" },
];

/** The columns that are omitted when they are empty. */
const sparse: ReadonlySet<string> = new Set(["SERVICE", "CLIENT", "REASON"]);

/** Returns the table cells for a service instance, one per column. */
export function instanceCells(instance: ListedInstance): string[] {
  const { service = "", id, address, status, weight, load, metadata, client, reason = "" } = instance;
  const pairs = Object.entries(metadata).map(([name, value]) => `${name}=${value}`);
  const cells = [service, id, address, status, weight, load, pairs.join(" "), formatClient(client), reason];
  return cells.map((cell) => escapeLine(String(cell)));
}

/** Formats service instances as a table that fits the given width. */
export function instanceTable(instances: readonly ListedInstance[], widthMax: number | undefined): string[] {
  const rows = instances.map(instanceCells);
  const isShown = columns.map(
    ({ heading }, at) => !sparse.has(heading) || rows.some((row) => row[at] !== ""),
  );
  return tableLines(
    columns.filter((_, at) => isShown[at]),
    rows.map((row) => row.filter((_, at) => isShown[at])),
    widthMax,
  );
}
