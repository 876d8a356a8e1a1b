import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import { type BrowserContextOptions, type Browser as Chromium, chromium, type Page } from "playwright-core";

/** The browser on PATH; undefined if there is none. */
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

/** One browser, with a window for each who looks. Whatever a page complains about is kept in `complaints`. */
export class Browser implements AsyncDisposable {
  readonly complaints: string[] = [];
  readonly #chromium: Chromium;

  private constructor(running: Chromium) {
    this.#chromium = running;
  }

  static async start(program: string): Promise<Browser> {
    // It looks for its maker's hosts otherwise.
    const args = [
      "--disable-background-networking",
      "--disable-component-update",
      "--no-first-run",
      "--disable-quic",
    ];
    return new Browser(await chromium.launch({ executablePath: program, args }));
  }

  /** A page of its own, with cookies and storage that no other has. */
  async open(address: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await this.#chromium.newPage({ viewport: { width: 1280, height: 800 }, ...options });
    page.on("pageerror", (error) => this.complaints.push(String(error)));
    page.on("console", (message) => {
      // A refusal that the page shows to its user is also told here.
      const isAnswer = /the server responded with a status|net::ERR_/.test(message.text());
      if (message.type() === "error" && !isAnswer) this.complaints.push(message.text());
    });
    await page.goto(address);
    return page;
  }

  /** Closes all pages: an open one goes on asking its node what has changed. */
  async closePages(): Promise<void> {
    await Promise.all(this.#chromium.contexts().map((context) => context.close()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#chromium.close();
  }
}
