/** The flags of Node.js for a process that runs a node. The image and the systemd unit repeat them. */
const NODE_FLAGS = [
  // Node.js 24 allows 64 MiB, which adds 100 MiB to a node and no measurable throughput.
  "--max-semi-space-size=16",
  // V8 lets a large heap grow by up to 300% between full collections. Less than 70% costs throughput.
  "--heap-growing-percent=70",
  // With many calls in flight, V8 would allocate their objects in the old generation, where each keeps its
  // whole call alive until the next full collection.
  "--no-allocation-site-pretenuring",
  // Lets a node that is low on memory free a state before it loads another.
  "--expose-gc",
];

/** Returns the flags to start a node with, except those set in `NODE_OPTIONS`, which they would override. */
export function nodeFlags(env: { readonly NODE_OPTIONS?: string | undefined }): string[] {
  const given = env.NODE_OPTIONS?.replaceAll("_", "-") ?? "";
  return NODE_FLAGS.filter((flag) => !given.includes(flag.replace(/=.*/, "")));
}
