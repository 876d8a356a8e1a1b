import type { RecipeContext } from "../recipe-context.ts";

/** Watches the keys written by the `keys` recipe. Each version must be delivered once. */
export async function watch({ quorate, name, signal, worked }: RecipeContext): Promise<void> {
  const versions = new Map<string, number>();
  const lasting = { signal, unservedTimeoutMs: Number.POSITIVE_INFINITY };
  for await (const { path, entry } of quorate.watch("/app", { recursive: true, initial: true, ...lasting })) {
    const version = entry?.version ?? 0;
    const before = versions.get(path);
    if (before !== undefined && version !== before + 1) {
      throw new Error(`${name} saw version ${version} of ${path} after version ${before}`);
    }
    versions.set(path, version);
    worked();
  }
}
