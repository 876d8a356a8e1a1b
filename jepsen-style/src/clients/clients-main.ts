import { QuorateError } from "#sdk";
import { importWorkload } from "../workloads/custom.ts";
import { WORKLOADS } from "../workloads/workloads.ts";
import { type Client, openLocalClient } from "./client.ts";
import type { ChildRequest, ChildResponse } from "./messages.ts";

// A process that runs some clients, started and controlled by a ClientProcess.

const clients = new Map<number, Client>();

async function handle(request: ChildRequest): Promise<ChildResponse> {
  const { client } = request;
  const opened = clients.get(client);
  switch (request.kind) {
    case "open": {
      const workload =
        WORKLOADS.find(({ name }) => name === request.workload) ?? (await importWorkload(request.workload));
      try {
        clients.set(client, await openLocalClient(workload, request.options));
        return { client, kind: "opened" };
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        return { client, kind: "refused", reason: error.message };
      }
    }
    case "perform": {
      if (opened === undefined) throw new Error("received an operation before the client was opened");
      const completion = await opened.perform(request.invoke);
      return { client, kind: "performed", completion, isOver: opened.isOver };
    }
    case "close":
      clients.delete(client);
      await opened?.close();
      return { client, kind: "closed" };
  }
}

process.on("message", (request: ChildRequest) => {
  void handle(request).then((response) => process.send?.(response));
});
// The process is no longer needed, or its parent is gone.
process.on("disconnect", () => process.exit());
