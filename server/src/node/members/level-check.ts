import type { StateMachine } from "../../state-machine/index.ts";
import { UnusableDataDirectory } from "../../storage/errors.ts";

/**
 * Call it for each state that is loaded from a file. A level need not raise the file's format, and the entry
 * that recorded it is not applied again, so nothing else would stop an older version.
 * @throws UnusableDataDirectory if the state has recorded a feature level above `supported`.
 */
export function checkLevel({ clusterLevel }: Pick<StateMachine, "clusterLevel">, supported: number): void {
  if (clusterLevel <= supported) return;
  throw new UnusableDataDirectory(
    `this version supports feature level ${supported}, and is too old for this cluster: start a version with level ${clusterLevel} or higher, such as the one that the cluster last ran. The data directory is intact: keep it`,
  );
}
