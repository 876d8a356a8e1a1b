import { expect, it, vi } from "vitest";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { PermissionDenied } from "../../errors/quorate-error.ts";
import { describeHolder, surveyQueues } from "./queue-survey.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

it("a client that may not see a holder's session asks only once", async () => {
  const client = await open(await startNode());
  const { token } = await client.lock("/l");
  const page = await client.list("/l");
  const leaseStatus = vi.fn().mockRejectedValue(new PermissionDenied("another user's session"));
  const reader = { list: async () => page, leaseStatus };
  const { holder } = await surveyQueues(reader, "/l", ["/l"], 1_000);
  for (const _ of [1, 2]) expect((await describeHolder(reader, holder, 1_000)).token).toBe(token);
  expect(leaseStatus).toHaveBeenCalledTimes(1);
});
