import { expect, it } from "vitest";
import type { CommandBody } from "../../state-machine/index.ts";
import { RepeatedProposal } from "./repeated-proposal.ts";

function standing(cluster: { id: string }) {
  const submitted: { body: CommandBody; ended: () => void }[] = [];
  let made = 0;
  const proposal = new RepeatedProposal({
    isMissing: () => cluster.id === "",
    command: () => ({ kind: "historyId", id: `id${++made}` }),
    submit: (body, ended) => submitted.push({ body, ended }),
  });
  return { proposal, submitted };
}

it("a repeated proposal has one attempt in flight, and is retried after a failure or a leader change", () => {
  const { proposal, submitted } = standing({ id: "" });
  proposal.tick();
  proposal.tick();
  expect(submitted).toHaveLength(1);
  submitted[0]?.ended();
  proposal.tick();
  expect(submitted).toHaveLength(2);
  proposal.leaderChanged();
  proposal.tick();
  expect(submitted.map(({ body }) => body)).toEqual(
    ["id1", "id2", "id3"].map((id) => ({ kind: "historyId", id })),
  );
});

it("a repeated proposal is skipped if the state already has its effect", () => {
  const cluster = { id: "" };
  const { proposal, submitted } = standing(cluster);
  proposal.tick();
  cluster.id = "id1";
  submitted[0]?.ended();
  proposal.tick();
  expect(submitted).toHaveLength(1);
});
