import type { Page } from "playwright-core";
import { Browser, browserProgram } from "../console/browser.js";
import { sleep } from "../eventually.js";
import { median } from "./statistics.js";
import { table } from "./table.js";
import { filledCluster } from "./turns/filled-cluster.js";
import { LongTurns } from "./turns/long-turns.js";

const TIMES = 10;
/** Number of pages to scroll through: more keys than the console keeps in memory. */
const SCROLLED = 60;
/**
 * Time to wait for the nodes' event-loop monitor, which logs a long iteration a few samples after it ends.
 */
const AFTERWARDS_MS = 1_000;

/** Records the time from navigation until the tree's first row is drawn. */
const noteFirstRow = `new MutationObserver((_, changes) => {
  if (document.querySelector("[role=treeitem]") === null) return;
  changes.disconnect();
  requestAnimationFrame(() => { globalThis.drawnMs = performance.now(); });
}).observe(document, { childList: true, subtree: true })`;

/** Milliseconds from `act` until `isDone`. Both are JavaScript source that runs in the browser. */
function timed(page: Page, act: string, isDone: string): Promise<number> {
  return page.evaluate<number>(`new Promise((resolve) => {
    const began = performance.now();
    const look = () => (${isDone}) ? resolve(performance.now() - began) : requestAnimationFrame(look);
    ${act};
    requestAnimationFrame(look);
  })`);
}

async function load(page: Page): Promise<number> {
  await page.reload();
  await page.getByRole("treeitem").first().waitFor();
  await timed(page, "", "globalThis.drawnMs !== undefined");
  return page.evaluate<number>("drawnMs");
}

/** Expands a directory by clicking the arrow in its row. */
function expand(page: Page, path: string, firstBelow: string): Promise<number> {
  const row = (of: string): string => `document.querySelector('[title="${of}"]')`;
  return timed(page, `${row(path)}.querySelector(".turn").click()`, `${row(firstBelow)} !== null`);
}

async function expandAnew(page: Page, directory: string): Promise<number> {
  await load(page);
  await expand(page, "/stored", directory);
  return expand(page, directory, `${directory}/0`);
}

/** Scrolls to the end of the loaded rows, which loads the next page. */
function readOn(page: Page): Promise<number> {
  const active = 'document.querySelector(".row.active")?.title';
  const end = 'new KeyboardEvent("keydown", { key: "End", bubbles: true })';
  const press = `const before = ${active}; document.querySelector("[role=tree]").dispatchEvent(${end})`;
  return timed(page, press, `${active} !== undefined && ${active} !== before`);
}

/**
 * Measures the console's tree with a million keys: time to first render, event-loop blocking on the nodes,
 * and the page's memory.
 */
export async function benchConsole(): Promise<void> {
  const program = browserProgram();
  if (program === undefined) throw new Error("no chromium on PATH: on Debian, apt-get install chromium");
  await using cluster = await filledCluster("keys");
  await using browser = await Browser.start(program);
  const page = await browser.open(`http://127.0.0.1:${cluster.node(0).httpPort}/#/keys`);
  await page.addInitScript(noteFirstRow);
  const turns = new LongTurns(cluster);
  const rows: string[][] = [["", "median ms", "longest ms", "longest turn of a node"]];
  const measure = async (title: string, times: number, deed: () => Promise<number>): Promise<void> => {
    turns.take();
    const taken: number[] = [];
    for (let at = 0; at < times; at += 1) taken.push(await deed());
    await sleep(AFTERWARDS_MS);
    const { cpuMs, cause } = turns.take().reduce((most, each) => (each.cpuMs > most.cpuMs ? each : most));
    const shown = [median(taken), Math.max(...taken)].map((ms) => ms.toFixed(0));
    rows.push([title, ...shown, cause === undefined ? "under 10 ms" : `${cpuMs} ms (${cause})`]);
  };
  await measure("nothing", 1, () => sleep(AFTERWARDS_MS).then(() => 0));
  await measure("the page, with the first rows", TIMES, () => load(page));
  await measure("a directory of 1,000 others", TIMES, () => expandAnew(page, "/stored/deep"));
  await measure("a directory of 500,000 keys", TIMES, () => expandAnew(page, "/stored/flat"));
  const before = await heapMb(page);
  await measure("the next 200 of them", SCROLLED, () => readOn(page));
  const after = await heapMb(page);
  process.stdout.write(
    `${table(rows)}\n\nThe page's heap: ${before} MB, and ${after} MB after ${SCROLLED * 200} keys\n`,
  );
}

async function heapMb(page: Page): Promise<string> {
  const tools = await page.context().newCDPSession(page);
  await tools.send("HeapProfiler.collectGarbage");
  const { usedSize } = await tools.send("Runtime.getHeapUsage");
  await tools.detach();
  return (usedSize / 1_000_000).toFixed(1);
}
