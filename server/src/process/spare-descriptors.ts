import { closeSync, openSync } from "node:fs";

/** A node needs more file descriptors than this for its files, threads and ports, before any connection. */
const DESCRIPTORS_MIN = 16;

/** Exits if the open file limit is too low for a start, which SQLite would report as a fault of the disk. */
export function requireDescriptors(): void {
  const opened: number[] = [];
  try {
    while (opened.length < DESCRIPTORS_MIN) opened.push(openSync(import.meta.filename, "r"));
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "EMFILE")) throw error;
    process.stderr.write(
      "quorate server: the open file limit is too low to start the server: raise the limit (`ulimit -n 65536`, or LimitNOFILE= of its systemd unit)\n",
    );
    process.exit(3);
  }
  for (const descriptor of opened) closeSync(descriptor);
}
