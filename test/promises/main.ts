import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { root } from "../cli/cli-run.js";
import { BEHAVIOUR_FILE, type Behaviour, behaviourOf, brokenBehaviour } from "./behaviour.js";
import { brokenData } from "./data.js";
import { SingleNode } from "./node.js";
import { record } from "./record.js";
import { type Broken, linesOf, placeOf, type Released, releasedVersions, unpack } from "./released.js";
import { brokenSurface, type Surface, surfaceOf } from "./surface.js";
import { brokenTypes } from "./types.js";
import { brokenWire } from "./wire.js";

// Prints one line for each incompatibility with a released version, and where the old behaviour is recorded.
// `--record VERSION` records the current interface, and data that the current code writes.
// `--record-behaviour VERSION CHECKOUT` runs the probes in a built checkout of that version, and records
// their results.

const work = mkdtempSync(join(tmpdir(), "quorate-promises-"));

async function presentSurface(): Promise<Surface> {
  const node = await SingleNode.start(join(work, "empty"), []);
  try {
    return await surfaceOf(root, node);
  } finally {
    await node.stop();
  }
}

async function brokenOf(
  { version, folder }: Released,
  surface: Surface,
  behaviour: Behaviour,
): Promise<Broken[]> {
  const released = join(work, version);
  unpack(join(folder, "interface.tar.gz"), released);
  const broken = [
    ...(await brokenWire(version, join(released, "proto"))),
    ...(await brokenTypes(version, released)),
    ...brokenSurface(version, JSON.parse(readFileSync(join(folder, "surface.json"), "utf8")), surface),
  ];
  const recorded = join(folder, BEHAVIOUR_FILE);
  if (existsSync(recorded)) {
    broken.push(...brokenBehaviour(version, JSON.parse(readFileSync(recorded, "utf8")), behaviour));
  }
  for (const file of readdirSync(folder).filter((name) => name.startsWith("data"))) {
    broken.push(...(await brokenData(version, file, join(folder, file), join(released, file))));
  }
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
  } else if (option !== undefined) {
    throw new Error("usage: npm run promises [-- --record VERSION | --record-behaviour VERSION CHECKOUT]");
  } else {
    const surface = await presentSurface();
    const behaviour = await behaviourOf(root, join(work, "behaviour"));
    const versions = releasedVersions();
    const broken = (await Promise.all(versions.map((each) => brokenOf(each, surface, behaviour)))).flat();
    for (const line of linesOf(broken)) console.error(`broken promise: ${line}`);
    if (broken.length > 0) process.exitCode = 1;
    else
      console.log(`programs and data of ${versions.map(({ version }) => version).join(", ")} keep working`);
  }
} finally {
  rmSync(work, { recursive: true });
}
process.exit();
