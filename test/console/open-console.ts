import { afterAll, afterEach, beforeAll, expect } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster, type LocalClusterOptions } from "../cluster/local-cluster.ts";
import { Browser, browserProgram } from "./browser.ts";

export const program = browserProgram();
if (program === undefined) {
  console.warn("No chromium on PATH: the console's page is not tested. On Debian: apt-get install chromium");
}

/** The fixture of a test file: a cluster with its console, a client, and a browser. */
export interface OpenConsole {
  readonly cluster: LocalCluster;
  readonly quorate: Quorate;
  readonly browser: Pick<Browser, "open">;
  /** Returns the URL of a node's console. */
  address(node?: number): string;
}

/** Starts a browser for the enclosing suite, and checks after each test that no page logged an error. */
export function openBrowser(): Pick<Browser, "open"> {
  let browser: Browser;
  beforeAll(async () => {
    browser = await Browser.start(program ?? "");
  });
  afterAll(() => browser?.[Symbol.asyncDispose]());
  afterEach(async () => {
    await browser.closePages();
    expect(browser.complaints.splice(0)).toEqual([]);
  });
  return { open: (address, options) => browser.open(address, options) };
}

/** Starts a cluster with the given number of nodes, and a browser, for the enclosing suite. */
export function openConsole(nodes: number, options: LocalClusterOptions = {}): OpenConsole {
  let cluster: LocalCluster;
  let quorate: Quorate;
  const browser = openBrowser();
  beforeAll(async () => {
    cluster = await LocalCluster.start({ nodes, ...options });
    quorate = await cluster.connect();
  });
  afterAll(async () => {
    await quorate?.close();
    await cluster?.[Symbol.asyncDispose]();
  });
  return {
    get cluster() {
      return cluster;
    },
    get quorate() {
      return quorate;
    },
    browser,
    address: (node = 0) => `http://127.0.0.1:${cluster.node(node).httpPort}/`,
  };
}
