import type { QuorateSystem } from "../systems/quorate.ts";
import type { System } from "../systems/system.ts";

/** A fault to inject into the leader. */
export interface Fault {
  readonly title: string;
  /** Injects the fault, and returns a function that heals it. */
  readonly inject: (system: System, leader: number) => () => Promise<void>;
  /** Approximate recovery time of the other systems, in seconds. */
  readonly peerSeconds: number;
}

/**
 * Cuts the leader off from the other nodes, but not from its clients. Requires nodes that dial each other
 * through proxies.
 */
export const partition = {
  title: "a partition around the leader",
  inject: ({ cluster }: QuorateSystem, leader: number): (() => Promise<void>) => {
    const others = cluster.endpoints.flatMap((_, i) => (i === leader ? [] : [i]));
    const links = others.flatMap((i) => [cluster.proxy(i, leader), cluster.proxy(leader, i)]);
    for (const link of links) link.freeze();
    return async () => {
      for (const link of links) link.open();
    };
  },
};

export const faults = {
  kill: { title: "SIGKILL of the leader", inject: endWith("SIGKILL"), peerSeconds: 7 },
  stop: { title: "SIGTERM of the leader", inject: endWith("SIGTERM"), peerSeconds: 7 },
  freeze: {
    title: "SIGSTOP of the leader",
    inject: (system, leader) => {
      system.signal(leader, "SIGSTOP");
      return async () => system.signal(leader, "SIGCONT");
    },
    peerSeconds: 12,
  },
} as const satisfies Readonly<Record<string, Fault>>;

function endWith(signal: "SIGKILL" | "SIGTERM"): Fault["inject"] {
  return (system, leader) => {
    const ended = system.end(leader, signal);
    return async () => {
      await ended;
      system.launch(leader);
    };
  };
}
