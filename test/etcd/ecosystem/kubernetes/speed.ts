import { inDigits, latenciesOf, median } from "../../../bench/statistics.ts";
import { processorSeconds } from "../../../bench/systems/usage.ts";
import { table } from "../../../bench/table.ts";
import { eventually } from "../../../eventually.ts";
import { Store, type StoreName } from "../store.ts";
import type { Api, List } from "./api.ts";
import { ControlPlane } from "./control-plane.ts";
import { configMap, configMaps } from "./objects.ts";

const OBJECTS = 5_000;
const CLIENTS = 20;
const VALUE = "x".repeat(1_000);
/** The page size that kubectl uses. */
const PAGE = 500;
const MAPS = configMaps("default");
/** Number of warm-up objects, created separately before the measurement. */
const WARM_UP = 3_000;
const WARM_UP_MAPS = configMaps("kube-public");

/** The measurements of one round on one store. */
interface Figures {
  readonly "objects created/s": number;
  readonly "p99 ms of a create": number;
  /** Summed over all nodes of the store. This figure is the least sensitive to other load on the machine. */
  readonly "processor ms of a create": number;
  readonly "objects listed/s": number;
  readonly "p99 ms of a page of 500": number;
  readonly "p99 ms until a watch tells": number;
}

/**
 * Calls `work` `count` times across concurrent clients. Resolves with each call's microseconds, and the total
 * seconds.
 */
async function byAll(
  count: number,
  work: (i: number) => Promise<void>,
): Promise<{ micros: number[]; seconds: number }> {
  const micros: number[] = [];
  const startedMs = performance.now();
  let next = 0;
  const client = async (): Promise<void> => {
    for (let i = next++; i < count; i = next++) {
      const fromMs = performance.now();
      await work(i);
      micros.push((performance.now() - fromMs) * 1_000);
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  return { micros, seconds: (performance.now() - startedMs) / 1_000 };
}

async function listAll(api: Api, pages: number[]): Promise<number> {
  let count = 0;
  for (let next: string | undefined = ""; next !== undefined;) {
    const fromMs = performance.now();
    const page: List = await api.call("GET", `${MAPS}?limit=${PAGE}${next && `&continue=${next}`}`);
    pages.push((performance.now() - fromMs) * 1_000);
    count += page.items.length;
    next = page.metadata.continue;
  }
  return count;
}

async function measure(name: StoreName): Promise<Figures> {
  await using store = await Store.start(name);
  await using plane = await ControlPlane.start(store);
  const { api } = plane;
  await byAll(WARM_UP, async (i) => {
    await api.call("POST", WARM_UP_MAPS, configMap(`c${i}`, { value: VALUE }));
  });
  const sentMs = new Map<string, number>();
  const told: number[] = [];
  const { metadata } = await api.call<List>("GET", MAPS);
  const watches = Array.from({ length: CLIENTS }, () =>
    api.follow(MAPS, metadata.resourceVersion, ({ object }) => {
      const atMs = sentMs.get(object.metadata.name);
      if (atMs !== undefined) told.push((performance.now() - atMs) * 1_000);
    }),
  );
  const usedSeconds = processorSeconds(store.system.pids);
  const created = await byAll(OBJECTS, async (i) => {
    sentMs.set(`c${i}`, performance.now());
    await api.call("POST", MAPS, configMap(`c${i}`, { value: VALUE }));
  });
  const createSeconds = processorSeconds(store.system.pids) - usedSeconds;
  await eventually(() => told.length >= OBJECTS * CLIENTS, "the watches to tell of every object");
  for (const end of watches) end();
  const pages: number[] = [];
  let listed = 0;
  const lists = await byAll(CLIENTS, async () => {
    listed += await listAll(api, pages);
  });
  return {
    "objects created/s": OBJECTS / created.seconds,
    "p99 ms of a create": latenciesOf(created.micros).p99Ms,
    "processor ms of a create": (createSeconds * 1_000) / OBJECTS,
    "objects listed/s": listed / lists.seconds,
    "p99 ms of a page of 500": latenciesOf(pages).p99Ms,
    "p99 ms until a watch tells": latenciesOf(told).p99Ms,
  };
}

/** Benchmarks Kubernetes alternately on Quorate and on etcd, and prints the medians. */
export async function compareKubernetes(rounds: number): Promise<void> {
  const figures: Record<StoreName, Figures[]> = { quorate: [], etcd: [] };
  for (let round = 1; round <= rounds; round += 1) {
    const order = ["quorate", "etcd"] as const;
    for (const name of round % 2 === 1 ? order : order.toReversed()) {
      const found = await measure(name);
      figures[name].push(found);
      const each = Object.entries(found).map(([figure, value]) => `${figure}: ${inDigits(value)}`);
      console.log(`round ${round}, ${name}: ${each.join(", ")}`);
    }
  }
  const medianOf = (name: StoreName, figure: keyof Figures): number =>
    median(figures[name].map((each) => each[figure]));
  const rows = (Object.keys(figures.quorate[0] ?? {}) as (keyof Figures)[]).map((figure) => {
    const [quorate, etcd] = [medianOf("quorate", figure), medianOf("etcd", figure)];
    return [figure, inDigits(quorate), inDigits(etcd), inDigits(quorate / etcd)];
  });
  console.log(table([["", "Quorate", "etcd", "ratio"], ...rows]));
}
