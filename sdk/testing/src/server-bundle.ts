import { createRequire } from "node:module";

/** A server in this process. */
export interface InProcessServer {
  stop(): Promise<void>;
}

/** The exports of the server bundle; see `server/src/in-process.ts`. */
export interface ServerBundle {
  startInProcess(
    options: Readonly<Record<string, string>>,
    onFatal: (error: unknown) => void,
  ): Promise<InProcessServer>;
  advanceClock(ms: number): void;
  advanceReportedTime(ms: number): void;
}

/** Loads the server, which `scripts/bundle.mjs` has put beside the compiled files. */
export function loadServer(): ServerBundle {
  return createRequire(import.meta.url)("../bundle/in-process.js");
}
