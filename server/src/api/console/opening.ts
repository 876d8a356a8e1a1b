import type { IncomingMessage, ServerResponse } from "node:http";
import type { Console, ConsoleSettings } from "./console.js";
import { RevisionTimes } from "./revision-times.js";

/** Milliseconds between looks at the node's revision. */
const LOOK_MS = 250;

/** Opens the console when it is first looked at: most nodes start, serve and stop without. */
export class ConsoleOpening {
  readonly #settings: Omit<ConsoleSettings, "times">;
  readonly #times = new RevisionTimes();
  readonly #looking: NodeJS.Timeout;
  #console: Promise<Console> | undefined;

  constructor(settings: Omit<ConsoleSettings, "times">) {
    this.#settings = settings;
    const look = (): void => {
      const { revision } = settings.operations.state;
      // A starting node replays old entries, whose times are not the present.
      if (settings.node.readiness.ready && revision !== undefined) this.#times.note(revision, Date.now());
    };
    this.#looking = setInterval(look, LOOK_MS).unref();
  }

  readonly serve = (request: IncomingMessage, response: ServerResponse): void => {
    if (this.#settings.mode === "off") {
      const error = "not found: this node runs with --console off, and has only /livez, /readyz and /metrics";
      response.writeHead(404, { "content-type": "application/json" }).end(`${JSON.stringify({ error })}\n`);
      return;
    }
    this.#console ??= import("./console.js").then(
      ({ Console }) => new Console({ ...this.#settings, times: this.#times }),
    );
    this.#console.then((console) => console.serve(request, response)).catch(() => response.destroy());
  };

  async close(): Promise<void> {
    clearInterval(this.#looking);
    (await this.#console)?.close();
  }
}
