import { pickSome, type Scene } from "./scene.ts";

/** Temporarily slows a client's reads so that its watches fall behind. */
export function slowReader({ clients, network, options, random, later }: Scene): boolean {
  const process = pickSome(clients(), random);
  if (process === undefined) return false;
  const release = network.slowReaders.slowDown(process, random.pick([20, 100, 500, 2_000]));
  later(random.exponential(random.pick([1_000, 5_000]) * options.tempo), "reads at once again", release);
  return true;
}
