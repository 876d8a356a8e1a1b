/** The size of one row. */
export interface Size {
  readonly clients: number;
  /** The amount of data, in the feature's `data`; 0 if it has none. */
  readonly data: number;
}

/** How many times as fast as another system Quorate should be. */
export interface Aim {
  readonly beside: "etcd" | "baseline";
  readonly small?: number;
  readonly large: number;
}

/** A feature, which has a row for each of two sizes. */
export interface Feature {
  /** The measured operation. */
  readonly title: string;
  /** Whether the table shows operations per second, or the time of one. */
  readonly unit: "/s" | "ms";
  /** What the data consists of. */
  readonly data?: string;
  readonly small: Size;
  readonly large: Size;
  readonly aim?: Aim;
  /** Whether the operation leaves the store's revision as it is. */
  readonly isRead?: boolean;
}

const sizes = (small: number, large: number, clients = 1) => ({
  small: { clients: 1, data: small },
  large: { clients, data: large },
});
const rate = { unit: "/s", ...sizes(0, 0, 20) } as const;
const recipe = { ...rate, aim: { beside: "etcd", small: 0.8, large: 2 } } as const;
const call = { ...rate, aim: { beside: "etcd", small: 1, large: 1 } } as const;
const write = { ...rate, aim: { beside: "etcd", small: 1, large: 1.5 } } as const;
const discovery = { ...call, unit: "ms", data: "instances", ...sizes(100, 1_000, 100) } as const;
const command = { unit: "ms", data: "keys", ...sizes(10_000, 100_000) } as const;
const bulkWrite = { ...command, aim: { beside: "baseline", large: 3 } } as const;

/** The calls of the SDK, in run order. `load/recipes.ts` and `load/etcd-recipes.go` implement them. */
export const recipes = {
  put: { ...write, title: "put" },
  get: { ...call, title: "linearizable get", isRead: true },
  mutex: { ...rate, title: "mutex: lock, release" },
  election: { ...recipe, title: "election: campaign, resign" },
  "read-lock": { ...recipe, title: "read lock: lock, release" },
  "write-lock": { ...recipe, title: "write lock: lock, release" },
  semaphore: { ...rate, title: "semaphore of 5: acquire, release" },
  "detached-lock": { ...recipe, title: "detached lock: lock, release" },
  "lock-all": { ...recipe, title: "several locks: lock, release", data: "locks", ...sizes(5, 5, 20) },
  "queue-send": { ...write, title: "queue: send" },
  "queue-receive": { ...recipe, title: "queue: receive, ack", data: "messages", ...sizes(1_000, 1_000, 20) },
  transact: { ...call, title: "transact: increment one key" },
  config: {
    ...call,
    title: "configuration: a change reaches all",
    data: "settings",
    ...sizes(100, 1_000, 100),
  },
  register: { ...discovery, title: "discovery: register all instances" },
  discover: { ...discovery, title: "discovery: first read by all", isRead: true },
  "instance-change": { ...discovery, title: "discovery: a change reaches all", unit: "/s" },
  // Runs last, because its leases remain afterwards.
  "put-ttl": { ...recipe, title: "put with a TTL" },
} as const satisfies Readonly<Record<string, Feature>>;

/** The commands, in run order. `commands.ts` implements them. */
export const commands = {
  ls: { ...command, title: "`ls`" },
  export: { ...command, title: "`export`" },
  import: { ...bulkWrite, title: "`import`" },
  "snapshot-save": { ...command, title: "`snapshot save`" },
  "backup-create": { ...command, title: "`backup create`" },
  "backup-restore": { ...bulkWrite, title: "`backup restore`" },
} as const satisfies Readonly<Record<string, Feature>>;

export type RecipeName = keyof typeof recipes;
export type CommandName = keyof typeof commands;
export type FeatureName = RecipeName | CommandName;
export type SizeName = "small" | "large";

export const features: Readonly<Record<FeatureName, Feature>> = { ...recipes, ...commands };

/** A feature at one size. */
export interface Row<Name extends FeatureName = FeatureName> extends Size {
  readonly name: Name;
  readonly size: SizeName;
  /** The factor by which the feature's data was multiplied. */
  readonly scale: number;
}

/** Returns the rows of a feature at one size: one for each scale, or only one if it has no data. */
export function rowsOf<Name extends FeatureName>(
  name: Name,
  size: SizeName,
  scales: readonly number[],
): Row<Name>[] {
  const { clients, data } = features[name][size];
  return (data === 0 ? [1] : scales).map((scale) => ({
    name,
    size,
    scale,
    clients,
    data: data && Math.max(1, Math.round(data * scale)),
  }));
}

/** Describes the size of a row. */
export function loadOf({ name, clients, data }: Row): string {
  const who = clients === 1 ? "1 client" : `${clients} clients`;
  return data === 0 ? who : `${who}, ${data.toLocaleString("en")} ${features[name].data}`;
}
