import type { IncomingMessage, ServerResponse } from "node:http";
import type { Console, ConsoleSettings } from "./console.ts";

/** Loads the console on its first request: most nodes never serve it. */
export class ConsoleOpening {
  readonly #settings: ConsoleSettings;
  #console: Promise<Console> | undefined;

  constructor(settings: ConsoleSettings) {
    this.#settings = settings;
  }

  readonly serve = (request: IncomingMessage, response: ServerResponse): void => {
    if (this.#settings.mode === "off") {
      const error = "not found: this node runs with --console off, and has only /livez, /readyz and /metrics";
      response.writeHead(404, { "content-type": "application/json" }).end(`${JSON.stringify({ error })}\n`);
      return;
    }
    this.#console ??= import("./console.ts").then(({ Console }) => new Console(this.#settings));
    this.#console.then((console) => console.serve(request, response)).catch(() => response.destroy());
  };
}
