import { ownershipWorkload } from "./ownership.ts";

/** The number of permits per semaphore: more than one, but fewer than the clients. */
const PERMITS = 2;

/** The ownership workload for semaphore permits. */
export const semaphoreWorkload = ownershipWorkload({
  name: "semaphore",
  acquire: async (quorate, key, limits) => {
    const permit = await quorate.semaphore(key, PERMITS, limits);
    return { token: permit.token, release: () => permit.release() };
  },
  fenceOf: (key, token) => ({ key: `${key}/held`, token, shared: true }),
  model: { name: "permits", initial: PERMITS },
  holdersMax: PERMITS,
});
