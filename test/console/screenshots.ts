import { fileURLToPath } from "node:url";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { Browser, browserProgram } from "./browser.ts";
import { fillWithSample } from "./sample.ts";

/** `npm run screenshots`: regenerates the console screenshots in docs/. */
const program = browserProgram();
if (program === undefined) throw new Error("no chromium on PATH: on Debian, apt-get install chromium");

/** Milliseconds of load needed for the charts to show several samples. */
const LOAD_MS = 30_000;

const pictures = [
  { place: "cluster", file: "console.png", colorScheme: "light", waitMs: LOAD_MS },
  { place: "keys/config/orders/database", file: "console-keys.png", colorScheme: "dark", waitMs: 1_000 },
] as const;

await using cluster = await LocalCluster.start({ nodes: 3 });
await using quorate = await cluster.connect();
await fillWithSample(quorate);
await using browser = await Browser.start(program);
let isOver = false;
const load = (async () => {
  for (let at = 0; !isOver; at += 1) {
    await quorate.put(`/sensors/${at % 40}`, String(at));
    await new Promise((resolve) => setTimeout(resolve, 4 + 6 * Math.sin(at / 150) ** 2));
  }
})();
const address = `http://127.0.0.1:${cluster.node(0).httpPort}/`;
for (const { place, file, colorScheme, waitMs } of pictures) {
  const page = await browser.open(`${address}#/${place}`, {
    colorScheme,
    viewport: { width: 1120, height: 700 },
  });
  await page.waitForTimeout(waitMs);
  const path = fileURLToPath(new URL(`../../docs/${file}`, import.meta.url));
  await page.screenshot({ path });
  process.stdout.write(`${path}\n`);
}
isOver = true;
await load;
