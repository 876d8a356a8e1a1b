import type { Quorate, Registration } from "#sdk";
import { currentProcess } from "../world/world.ts";
import { type LastingSurroundings, openLasting } from "./lasting-client.ts";
import type { Recorder } from "./recorder.ts";

/** The service whose instances the clients register. */
export const servicePath = "/d/orders";

/** Mean milliseconds for which an instance stays registered. */
const REGISTERED_MS = 10_000;
/** Chance that an instance's health check fails. */
const UNHEALTHY_CHANCE = 0.1;
/** Interval for checking whether the run is ending. */
const POLL_INTERVAL_MS = 250;

/**
 * Repeatedly registers and deregisters a service instance while watching the other instances. Uses one
 * client, across any number of sessions, until the process ends. The instance stays registered at the end of
 * the run, for the final checks.
 */
export async function runServices(surroundings: LastingSurroundings): Promise<void> {
  const { recorder, ending } = surroundings;
  const { random } = currentProcess();
  const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  let quorate: Quorate | undefined;
  for (let instance = 0; !ending(); instance++) {
    quorate ??= await open(surroundings);
    if (quorate !== undefined) {
      const registration = await register(quorate, recorder, `${recorder.client}-${instance}`);
      if (registration !== undefined) {
        const untilMs = performance.now() + random.exponential(REGISTERED_MS);
        while (!ending() && performance.now() < untilMs) await sleep(POLL_INTERVAL_MS);
        if (ending()) return;
        await leave(registration, recorder, random.pick([0, 500]));
      }
    }
    await sleep(random.between(50, 500));
  }
}

async function register(quorate: Quorate, recorder: Recorder, id: string): Promise<Registration | undefined> {
  const { random } = currentProcess();
  const path = `${servicePath}/${id}`;
  const timeoutMs = random.pick([100, 4_000]);
  const check = (): boolean => !random.chance(UNHEALTHY_CHANCE);
  try {
    const registration = await quorate.register(servicePath, `${id}:80`, { id, timeoutMs, check });
    recorder.tell({ kind: "instanceRegistered", path });
    return registration;
  } catch (error) {
    recorder.failed("register", error);
    recorder.tell({ kind: "instanceLeft", path, deleted: false });
    return undefined;
  }
}

async function leave(registration: Registration, recorder: Recorder, drainMs: number): Promise<void> {
  const { path } = registration;
  recorder.tell({ kind: "instanceLeaves", path });
  const deleted = await registration.leave({ drainMs }).then(
    () => true,
    (error: unknown) => {
      recorder.failed("leave", error);
      return false;
    },
  );
  recorder.tell({ kind: "instanceLeft", path, deleted });
}

/** Connects the client and starts watching the service's instances. */
async function open(surroundings: LastingSurroundings): Promise<Quorate | undefined> {
  const { recorder } = surroundings;
  const quorate = await openLasting(surroundings);
  if (quorate === undefined) return undefined;
  try {
    const service = await quorate.discover(servicePath);
    const found = (): void =>
      recorder.tell({
        kind: "instancesFound",
        paths: service.instances.map(({ id }) => `${servicePath}/${id}`),
      });
    service.onChange(found);
    found();
    return quorate;
  } catch (error) {
    recorder.failed("service", error);
    await quorate.close();
    return undefined;
  }
}
