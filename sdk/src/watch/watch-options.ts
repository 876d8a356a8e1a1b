import { InvalidArgument } from "../errors/quorate-error.ts";
import type { WatchOptions } from "./watch-event.ts";

/** Throws InvalidArgument when the options contradict each other. */
export function checkWatchOptions(options: WatchOptions): void {
  if (options.initial === true && options.fromRevision !== undefined) {
    throw new InvalidArgument("watch: `initial` and `fromRevision` cannot be combined");
  }
  if (options.events?.length === 0) throw new InvalidArgument("watch: `events` must name at least one kind");
  if (options.knownPaths !== undefined && !(options.onCompacted === "relist" && options.fromRevision)) {
    throw new InvalidArgument('watch: `knownPaths` requires both `fromRevision` and `onCompacted: "relist"`');
  }
}
