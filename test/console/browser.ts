import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import { type BrowserContextOptions, type Browser as Chromium, chromium, type Page } from "playwright-core";
import { WAIT_TIMEOUT_MS } from "../eventually.ts";

/** Finds a browser on PATH. Returns undefined if there is none. */
export function browserProgram(): string | undefined {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const programs = ["chromium", "chromium-browser", "google-chrome"];
  return folders.flatMap((folder) => programs.map((name) => join(folder, name))).find(isProgram);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

const disabledFeatures = [
  // Chromium draws parts of each window as web pages, which takes more CPU time than loading the console.
  ...["InitialWebUI", "WebUIReloadButton", "PreloadTopChromeWebUI"],
  ...["WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "WebUIOmniboxFullPopup"],
  // No page would use the spare process, since each has its own context.
  "SpareRendererForSitePerProcess",
  // This list replaces Playwright's, so it repeats the features that disturb automation or use the network.
  ...["AvoidUnnecessaryBeforeUnloadCheckSync", "AvoidCorsURLLoaderRestartOnRedirect", "PaintHolding"],
  ...["DestroyProfileOnBrowserClose", "HttpsUpgrades", "HttpsFirstBalancedModeAutoEnable", "Translate"],
  ...["AimEnabled", "LensOverlay", "MediaRouter", "NetworkTimeServiceQuerying"],
  ...["OptimizationHints", "PreconnectToSearch"],
];

/** One browser, with an isolated page per user. Page errors are collected in `complaints`. */
export class Browser implements AsyncDisposable {
  readonly complaints: string[] = [];
  readonly #chromium: Chromium;

  private constructor(running: Chromium) {
    this.#chromium = running;
  }

  static async start(program: string): Promise<Browser> {
    // These flags keep the browser from contacting its vendor's servers.
    const args = [
      "--disable-background-networking",
      "--disable-component-update",
      "--no-first-run",
      "--disable-quic",
      `--disable-features=${disabledFeatures.join()}`,
    ];
    return new Browser(await chromium.launch({ executablePath: program, args }));
  }

  /** Opens a page with isolated cookies and storage. */
  async open(address: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await this.#chromium.newPage({ viewport: { width: 1280, height: 800 }, ...options });
    page.setDefaultTimeout(WAIT_TIMEOUT_MS);
    page.on("pageerror", (error) => this.complaints.push(String(error)));
    page.on("console", (message) => {
      // The browser also logs HTTP errors that the page handles and displays.
      const isAnswer = /the server responded with a status|net::ERR_/.test(message.text());
      if (message.type() === "error" && !isAnswer) this.complaints.push(message.text());
    });
    await page.goto(address);
    return page;
  }

  /** Closes all pages, since an open page keeps polling its node. */
  async closePages(): Promise<void> {
    await Promise.all(this.#chromium.contexts().map((context) => context.close()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#chromium.close();
  }
}
