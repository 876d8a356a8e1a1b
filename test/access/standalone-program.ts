import { join } from "node:path";
import { rolldown } from "rolldown";
import { root } from "../simulator/build/bundle.ts";

/** The program of a caller without credentials. Its variable `TARGET` holds the ports to call, as JSON. */
export const STRANGER = "test/access/stranger.test-support.ts";

/** Bundles a program of this repository for `node --input-type=module`, on a machine that has none of its files. */
export async function standaloneProgram(path: string): Promise<string> {
  const bundle = await rolldown({
    input: join(root, path),
    platform: "node",
    transform: { target: "node26", define: { __dirname: '"/program"' } },
  });
  const { output } = await bundle.generate({ format: "esm", codeSplitting: false, minify: true });
  await bundle.close();
  return output[0].code;
}
