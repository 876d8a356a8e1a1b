import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { root } from "../cli/cli-run.ts";
import { BEHAVIOUR_FILE, behaviourOf, brokenBehaviour } from "./behaviour.ts";
import { brokenData } from "./data.ts";
import { deliberateBreaks, withoutDeliberate } from "./deliberate-breaks.ts";
import { brokenCluster, CLUSTER_FILE } from "./killed-cluster.ts";
import { SingleNode } from "./node.ts";
import { record } from "./record.ts";
import { recordCluster } from "./record-cluster.ts";
import {
  type Broken,
  linesOf,
  placeOf,
  previousRelease,
  type Released,
  releasedVersions,
  unpack,
} from "./released.ts";
import { brokenSurface, type Surface, surfaceOf } from "./surface.ts";
import { brokenTypes } from "./types.ts";
import { brokenWire } from "./wire.ts";

// Prints one line for each incompatibility with the programs of the previous release or the data of any
// release, and where the old behaviour is recorded.
// `--record VERSION` records the current interface, and data that the current code writes.
// `--record-behaviour VERSION CHECKOUT` runs the probes in a built checkout of that version, and records
// their results.
// `--record-cluster VERSION CHECKOUT` records a cluster of that version that is killed under load.

const work = mkdtempSync(join(tmpdir(), "quorate-promises-"));

async function presentSurface(): Promise<Surface> {
  const node = await SingleNode.start(join(work, "empty"), []);
  try {
    return await surfaceOf(node);
  } finally {
    await node.stop();
  }
}

async function brokenPrograms(): Promise<Broken[]> {
  const { number, version, folder } = previousRelease();
  const recorded = (file: string) => JSON.parse(readFileSync(join(folder, file), "utf8"));
  const released = join(work, "interface");
  unpack(join(folder, "interface.tar.gz"), released);
  const broken = [
    ...(await brokenWire(version, join(released, "proto"))),
    ...(await brokenTypes(version, released)),
    ...brokenSurface(version, recorded("surface.json"), await presentSurface()),
    ...brokenBehaviour(version, recorded(BEHAVIOUR_FILE), await behaviourOf(root, join(work, "behaviour"))),
  ];
  return withoutDeliberate(
    broken,
    deliberateBreaks(readFileSync(join(root, "CHANGELOG.md"), "utf8"), number),
  );
}

async function brokenArchives({ version, folder }: Released): Promise<Broken[]> {
  const broken: Broken[] = [];
  for (const file of readdirSync(folder).filter((name) => name.startsWith("data"))) {
    broken.push(...(await brokenData(version, file, join(folder, file), join(work, version, file))));
  }
  const cluster = join(folder, CLUSTER_FILE);
  if (existsSync(cluster))
    broken.push(...(await brokenCluster(version, cluster, join(work, version, "cluster"))));
  return broken;
}

async function recordBehaviour(version: string, checkout: string): Promise<void> {
  const behaviour = await behaviourOf(checkout, join(work, "behaviour"));
  writeFileSync(join(root, placeOf(version, BEHAVIOUR_FILE)), `${JSON.stringify(behaviour, undefined, 1)}\n`);
}

try {
  const [, , option, version, checkout] = process.argv;
  if (option === "--record" && version !== undefined && checkout === undefined) {
    await record(version, await presentSurface(), work);
    await recordBehaviour(version, root);
  } else if (option === "--record-behaviour" && version !== undefined && checkout !== undefined) {
    await recordBehaviour(version, resolve(checkout));
  } else if (option === "--record-cluster" && version !== undefined && checkout !== undefined) {
    await recordCluster(version, resolve(checkout), work);
  } else if (option !== undefined) {
    throw new Error(
      "usage: npm run promises [-- --record VERSION | --record-behaviour VERSION CHECKOUT | --record-cluster VERSION CHECKOUT]",
    );
  } else {
    const versions = releasedVersions();
    const broken = [...(await brokenPrograms()), ...(await Promise.all(versions.map(brokenArchives))).flat()];
    for (const line of linesOf(broken)) console.error(`broken promise: ${line}`);
    if (broken.length > 0) process.exitCode = 1;
    else
      console.log(
        `programs of ${previousRelease().number} and data of ${versions.length} releases keep working`,
      );
  }
} finally {
  rmSync(work, { recursive: true });
}
process.exit();
