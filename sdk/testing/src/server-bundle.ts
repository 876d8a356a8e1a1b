import { createRequire } from "node:module";

/** A server in this process. */
export interface InProcessServer {
  stop(): Promise<void>;
  /** Shortens the leases that are not in `renewed`. Returns false if this server is not ready to lead. */
  advanceLeases(ms: number, renewed: ReadonlySet<unknown>): boolean;
  readonly hasOverdueLeases: boolean;
}

/** The exports of the server bundle; see `server/src/in-process.ts`. */
export interface ServerBundle {
  startInProcess(
    options: Readonly<Record<string, string>>,
    onFatal: (error: unknown) => void,
  ): Promise<InProcessServer>;
  advanceReportedTime(ms: number): void;
  jobRecordPath(key: string): string;
  jobRequestPath(key: string): string;
  parseJobRecord(text: string): { lastRun?: { outcome: string; reason?: string } } | undefined;
}

/** Loads the server's bundle, whose timers a test cannot replace. It exists only beside the SDK's own bundle. */
export function loadServer(): ServerBundle {
  return createRequire(import.meta.url)("./in-process.js");
}
