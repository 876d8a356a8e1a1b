import type { LoadCounts } from "#common/load-counts";
import type { LoadReport } from "#proto";

/** The counts of one application of a user or, for clients that report no name, of one host. */
export interface SourceLoad extends LoadCounts {
  /** Identifies these counts until the node restarts. A source that was forgotten returns with a new ID. */
  readonly id: number;
  /** "" for none. */
  readonly user: string;
  /** "" if the clients report none. */
  readonly application: string;
  /** The IP address of the latest call. */
  readonly host: string;
}

/** The load of a node, by its source. */
export interface NodeLoad {
  /** A node that has too many sources forgets the least active ones. */
  readonly sources: readonly SourceLoad[];
  /** The counts of all sources, including the forgotten ones. */
  readonly total: LoadCounts;
}

export function nodeLoad({ sources, total }: LoadReport): NodeLoad {
  return {
    sources: sources.map(({ id, user, application, host, counts }) => {
      return { id: Number(id), user, application, host, ...loadCounts(counts) };
    }),
    total: loadCounts(total),
  };
}

function loadCounts(counts: LoadReport["total"]): LoadCounts {
  return {
    reads: Number(counts?.reads ?? 0),
    writes: Number(counts?.writes ?? 0),
    receivedBytes: Number(counts?.receivedBytes ?? 0),
    sentBytes: Number(counts?.sentBytes ?? 0),
  };
}
