import type { SimulatedNode } from "./simulated-node.ts";

/** Returns a short description of every node. */
export function describeNodes(nodes: readonly SimulatedNode[]): string {
  const nameOf = (id: number): string => nodes.find((node) => node.id === id)?.name ?? String(id);
  return nodes
    .map(({ name, process, view, retired, damaged }) => {
      const what = retired ? "retired" : damaged ? "damaged" : process?.alive === true ? "up" : "down";
      if (view === undefined) return `${name} ${what}`;
      const { role, term, vote, leader, commitIndex, lastIndex, configurationIndex } = view;
      const { voters, learners } = view.configuration();
      const names = (ids: readonly number[]): string => ids.map((id) => nameOf(id)).join("+");
      return `${name} ${what} ${role} term ${term} vote ${nameOf(vote)} leader ${nameOf(leader)} commit ${commitIndex} of ${lastIndex} configuration ${configurationIndex}: ${names(voters)}/${names(learners)}`;
    })
    .join("\n");
}
