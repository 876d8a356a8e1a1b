/** A promise that a test resolves with `open`. */
export function gate() {
  let open = () => undefined;
  const opened = new Promise((resolve) => {
    open = resolve;
  });
  return { open, opened };
}

/** Resolves with the code of a call's error, or with "applied". */
export const codeOf = (call) =>
  call.then(
    () => "applied",
    ({ code }) => code,
  );

/** Each call that runs a function under a lock, by name. */
export const workRecipes = [
  ["withLock", (client, work) => client.withLock("/l", work)],
  ["runWhileLocked", (client, work) => client.runWhileLocked("/l", work)],
  ["runWhileLeading", (client, work) => client.runWhileLeading("/l", "a", work)],
  ["everyCron", (client, work) => client.everyCron("/l", "* * * * * *", work)],
  ["partitions", (client, work) => client.partitions("/l", 1, work, { settleMs: 1 })],
  ["a Web Lock", (client, work) => client.lockManager("/l").request("a", (lock) => work(lock.signal, lock))],
  [
    "a shared Web Lock",
    (client, work) =>
      client.lockManager("/l").request("a", { mode: "shared" }, (lock) => work(lock.signal, lock)),
  ],
  [
    "consume",
    async (client, work) => {
      await client.queue("/l").send("1");
      await client.queue("/l").consume(work);
    },
  ],
];
