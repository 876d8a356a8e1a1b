import { withoutSlash } from "../../arguments/option.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import type { PlacedKey } from "./exported-keys.ts";
import { bytesOfName, nameOfBytes, subtreeOf } from "./foreign-names.ts";

/** The old and the new root of a subtree. */
export interface Relocation {
  readonly from: string;
  readonly to: string;
}

/**
 * Returns the prefix shared by all descendants of a key. Uses bytes, because the names of non-path keys are
 * escaped.
 */
export function below(path: string): Buffer {
  return bytesOfName(path === "/" ? path : `${path}/`);
}

/** Returns the new name of a key that is at or below `from`. */
export function relocated(name: string, { from, to }: Relocation): string {
  if (name === from) return to;
  return nameOfBytes(Buffer.concat([below(to), bytesOfName(name).subarray(below(from).length)]));
}

/** Reads the options --from and --to of `import`. @throws CommandFailure (usage) if only one is given. */
export function relocationOf(from: string | undefined, to: string | undefined): Relocation | undefined {
  if (from === undefined && to === undefined) return undefined;
  if (from === undefined || to === undefined)
    throw new CommandFailure(
      exitCode.usage,
      "import: give both --from and --to, as in --from /blue --to /green",
    );
  return { from: withoutSlash(from), to: withoutSlash(to) };
}

/** Renames the keys of an import. @throws CommandFailure (usage) for a key outside `from`. */
export async function* relocateKeys(
  keys: AsyncIterable<PlacedKey>,
  relocation: Relocation,
): AsyncGenerator<PlacedKey> {
  const isWithin = subtreeOf(relocation.from);
  for await (const placed of keys) {
    const { exported, line } = placed;
    if (!isWithin(exported.key)) {
      throw new CommandFailure(
        exitCode.usage,
        `import: line ${line}: ${exported.key} is not at or below --from ${relocation.from}: export only that subtree`,
      );
    }
    yield { ...placed, exported: { ...exported, key: relocated(exported.key, relocation) } };
  }
}
