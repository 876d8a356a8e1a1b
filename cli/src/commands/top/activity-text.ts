import type { Colors } from "../../output/colors.ts";
import { bytes } from "../../output/quantity.ts";
import { type Column, tableLines } from "../../output/table.ts";
import type { Activity, NodeActivity } from "./activity.ts";
import type { ApplicationActivity } from "./applications.ts";

const nodeColumns: readonly Column[] = [
  { heading: "NODE", align: "left" },
  { heading: "ROLE", align: "left" },
  { heading: "OPS/S", align: "right" },
  { heading: "FAILED", align: "right" },
  { heading: "P50", align: "right", optional: true },
  { heading: "P99", align: "right" },
  { heading: "LOG P99", align: "right" },
  { heading: "LAG", align: "right" },
  { heading: "CPU", align: "right" },
  { heading: "MEMORY", align: "right", optional: true },
  { heading: "CLIENTS", align: "right", optional: true },
  { heading: "WATCHES", align: "right", optional: true },
];

const operationColumns: readonly Column[] = [
  { heading: "OPERATION", align: "left" },
  { heading: "PER SECOND", align: "right" },
  { heading: "P50", align: "right" },
  { heading: "P99", align: "right" },
];

const applicationColumns: readonly Column[] = [
  { heading: "APPLICATION", align: "left" },
  { heading: "USER", align: "left" },
  { heading: "READS/S", align: "right" },
  { heading: "WRITES/S", align: "right" },
  { heading: "IN/S", align: "right" },
  { heading: "OUT/S", align: "right" },
  { heading: "HOST", align: "left", optional: true },
];

/** Longer names of applications and users are cut, so that they do not push the numbers off the screen. */
const NAME_COLUMNS_MIN = 18;
const NUMBER_COLUMNS = 44;

const OPERATIONS_SHOWN = 6;
const APPLICATIONS_SHOWN = 8;
const LEADERSHIPS_SHOWN = 4;

/**
 * Formats cluster activity for the terminal's width: nodes, applications, operations and recent leaders.
 */
export function activityLines(activity: Activity, columns: number, colors: Colors): string[] {
  const { nodes, operations, applications, uncounted, leaderships } = activity;
  const titled = ([heading = "", ...rest]: readonly string[]): string[] => [
    "",
    colors.bold(cut(heading, columns)),
    ...rest,
  ];
  const table = (layout: readonly Column[], cells: readonly (readonly string[])[]): string[] =>
    tableLines(layout, cells, columns).map((line) => cut(line, columns));
  const [headings = "", ...rows] = table(nodeColumns, nodes.map(nodeCells));
  return [
    ...summaryLines(activity).map((line) => cut(line, columns)),
    ...titled([headings, ...rows.map((row, at) => painted(row, nodes[at], colors))]),
    ...(applications.length === 0
      ? []
      : titled(
          table(
            applicationColumns,
            applications.slice(0, APPLICATIONS_SHOWN).map((each) => applicationCells(each, columns)),
          ),
        )),
    ...(applications.length > APPLICATIONS_SHOWN
      ? [cut(`and ${applications.length - APPLICATIONS_SHOWN} more, which --output json lists`, columns)]
      : []),
    ...[...Map.groupBy(uncounted, ({ reason }) => reason)].map(([reason, group]) =>
      cut(`No applications from ${group.map(({ node }) => node).join(", ")}: ${reason}`, columns),
    ),
    ...(operations.length === 0
      ? []
      : titled(
          table(
            operationColumns,
            operations
              .slice(0, OPERATIONS_SHOWN)
              .map((each) => [
                each.name,
                rate(each.perSecond),
                milliseconds(each.p50Ms),
                milliseconds(each.p99Ms),
              ]),
          ),
        )),
    ...(leaderships.length === 0
      ? []
      : titled([
          "LEADERS",
          ...leaderships
            .filter((each) => each.leader !== null)
            .slice(0, LEADERSHIPS_SHOWN)
            .map(({ time, term, leader, reason }) =>
              cut(`${time.slice(11, 19)}  term ${term}  ${leader}: ${reason}`, columns),
            ),
        ])),
  ];
}

function summaryLines(activity: Activity): string[] {
  const { nodes, leader, term, revision, revisionsPerSecond } = activity;
  const reachable = nodes.filter(({ role }) => role !== "unreachable").length;
  const led = leader === null ? "no leader" : `${leader} leads in term ${term}`;
  const changes = `revision ${revision ?? "-"}, ${rate(revisionsPerSecond)} per second`;
  const { keys, leases, spaceBytes, spaceBytesMax } = activity;
  const bound = spaceBytesMax === null || spaceBytesMax <= 1 ? "" : ` of ${bytes(spaceBytesMax)}`;
  const space = spaceBytes === null ? "" : `, space ${bytes(spaceBytes)}${bound}`;
  return [
    `${activity.time.slice(11, 19)}  ${reachable} of ${nodes.length} nodes, ${led}`,
    changes,
    `keys ${keys ?? "-"}, leases ${leases ?? "-"}${space}`,
  ];
}

function nodeCells(node: NodeActivity): string[] {
  const { processors, memoryBytes } = node;
  return [
    node.name ?? node.endpoint,
    node.role,
    rate(node.operationsPerSecond),
    rate(node.failuresPerSecond),
    milliseconds(node.p50Ms),
    milliseconds(node.p99Ms),
    milliseconds(node.logWriteP99Ms),
    String(node.lag ?? "-"),
    processors === null ? "-" : `${Math.round(processors * 100)} %`,
    memoryBytes === null ? "-" : bytes(memoryBytes),
    String(node.sessions ?? "-"),
    String(node.watches ?? "-"),
  ];
}

function applicationCells(activity: ApplicationActivity, columns: number): string[] {
  const { application, user, host } = activity;
  const nameColumns = Math.max(NAME_COLUMNS_MIN, Math.floor((columns - NUMBER_COLUMNS) / 2));
  return [
    cut(application ?? (host === null ? "(others)" : `(${host})`), nameColumns),
    cut(user ?? "-", nameColumns),
    rate(activity.readsPerSecond),
    rate(activity.writesPerSecond),
    bytes(Math.round(activity.receivedBytesPerSecond)),
    bytes(Math.round(activity.sentBytesPerSecond)),
    host ?? "-",
  ];
}

function painted(row: string, node: NodeActivity | undefined, colors: Colors): string {
  if (node?.role === "leader") return colors.green(row);
  return node?.role === "unreachable" || node?.role === "unheard" ? colors.red(row) : row;
}

function rate(perSecond: number | null): string {
  if (perSecond === null) return "-";
  return perSecond >= 10 || perSecond === 0 ? String(Math.round(perSecond)) : perSecond.toFixed(1);
}

function milliseconds(ms: number | null): string {
  if (ms === null) return "-";
  return ms >= 1_000 ? `${(ms / 1_000).toFixed(1)}s` : `${ms >= 10 ? Math.round(ms) : ms.toFixed(1)}ms`;
}

/** Truncates a line to `columns` so that it does not wrap. */
function cut(line: string, columns: number): string {
  return line.length <= columns ? line : `${line.slice(0, Math.max(0, columns - 1))}…`;
}
