import { connect } from "node:net";
import { hostOf, portOf } from "#common/address";
import type { GlobalOptions } from "../arguments/global-options.ts";
import { span } from "../output/quantity.ts";
import type { Terminal } from "../terminal.ts";

/** The delay before the warning, in milliseconds. A healthy cluster responds much sooner. */
const WARNING_DELAY_MS = 500;
/** How long an endpoint may take to refuse a connection, in milliseconds: one round trip. */
const PROBE_TIMEOUT_MS = 1_000;

/**
 * Warns the user early if every endpoint refuses connections, while the client keeps retrying until its
 * timeout.
 *
 * @returns a controller to abort once the command has received a response.
 */
export function warnIfNotListening(
  { endpoints, timeoutMs }: GlobalOptions,
  terminal: Terminal,
): AbortController {
  const responded = new AbortController();
  const timer = setTimeout(async () => {
    const results = await Promise.all(endpoints.map(isPortClosed));
    if (responded.signal.aborted || !results.every((isClosed) => isClosed)) return;
    terminal.error(
      `quorate: nothing is listening at ${endpoints.join(", ")}; trying for ${span(timeoutMs)} (Ctrl-C to stop)`,
    );
  }, WARNING_DELAY_MS);
  responded.signal.addEventListener("abort", () => clearTimeout(timer), { once: true });
  return responded;
}

/** Whether an endpoint refuses connections, because no process listens there. */
function isPortClosed(endpoint: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: hostOf(endpoint), port: portOf(endpoint), timeout: PROBE_TIMEOUT_MS });
    const done = (isClosed: boolean): void => {
      socket.destroy();
      resolve(isClosed);
    };
    socket.once("connect", () => done(false));
    socket.once("timeout", () => done(false));
    socket.once("error", (error: NodeJS.ErrnoException) => done(error.code === "ECONNREFUSED"));
  });
}
