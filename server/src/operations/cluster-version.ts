import type { Node } from "../node/node.js";
import { operationBounds } from "./bounds.js";
import { RequestError } from "./errors.js";

/**
 * Resolves once every member supports this command format, ignoring learners that have not reported theirs.
 * Waits briefly for voters to report, which is needed in a new cluster. Otherwise rejects with an error that
 * names a member lacking the feature `what`.
 */
export async function requireClusterVersion(
  { memberList }: Pick<Node, "memberList">,
  format: number,
  what: string,
): Promise<void> {
  const deadline = performance.now() + operationBounds.formatsWaitMs;
  while (!memberList.understands(format)) {
    const lacking = memberList
      .members()
      .filter(({ id, role }) => role === "voter" && memberList.formatOf(id) < format);
    const old = lacking.find(({ id }) => memberList.formatOf(id) > 0) ?? lacking[0];
    if (old === undefined || memberList.formatOf(old.id) > 0) {
      throw rejection(`${old?.name ?? "a member"} runs a version that does not support ${what}: upgrade it`);
    }
    if (performance.now() >= deadline) {
      throw rejection(
        `${old.name} has not joined yet, and may not support ${what}: start it, or remove it from the cluster`,
      );
    }
    await new Promise((resolve) => setTimeout(resolve, operationBounds.formatsPollMs));
  }
}

function rejection(message: string): RequestError {
  return new RequestError("MEMBERSHIP_REFUSED", message);
}
