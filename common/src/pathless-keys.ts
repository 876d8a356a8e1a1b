/** The name prefix of non-path keys. When used as the root of a subtree, it selects all keys. */
export const wholeStore = "etcd:";

/** Sorts after every path, because UTF-8 never contains the byte 0xff. */
const afterPaths = `${wholeStore}/%ff`;

/** Lists a page of all keys, recursively, after the given name; "" for the first page. */
type ListStore<Node> = (
  after: string,
) => Promise<{ readonly nodes: readonly Node[]; readonly more: boolean }>;

/**
 * Yields the keys without a leading slash in order, starting after the given name and skipping the range of
 * path keys.
 */
export async function* walkPathlessKeys<Node extends { readonly path: string }>(
  list: ListStore<Node>,
  start = "",
): AsyncGenerator<Node> {
  for (let after: string | undefined = start; after !== undefined;) {
    const { nodes, more } = await list(after);
    yield* nodes.filter(({ path }) => !path.startsWith("/") && !path.startsWith(`${wholeStore}/`));
    const last: string | undefined = more ? nodes.at(-1)?.path : undefined;
    after = last?.startsWith("/") === true ? afterPaths : last;
  }
}
