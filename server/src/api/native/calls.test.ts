import { expect, it } from "vitest";
import { operationCalls } from "../../operations/calls.ts";
import { calls } from "./calls.ts";

it("each operation's gRPC method matches its row in the call table", () => {
  for (const operation of Object.values(operationCalls)) {
    expect(calls.get(`/${operation.method}`)).toMatchObject(operation);
  }
});

it("every call that changes state or returns a secret is audited", () => {
  const recorded = [...calls].filter(([, { changes }]) => changes).map(([path]) => path.split("/")[2]);
  expect(recorded.sort()).toEqual(
    [
      ...["Put", "Delete", "Txn", "Grant", "Revoke", "SetQuota"],
      ...[
        "AddMember",
        "PromoteMember",
        "UpdateMember",
        "RemoveMember",
        "ReplaceMember",
        "TransferLeadership",
        "Join",
      ],
      ...[
        "RaiseRevision",
        "Import",
        "LogLevel",
        "Enable",
        "Disable",
        "SetUser",
        "DeleteUser",
        "SetRole",
        "DeleteRole",
      ],
      ...["CreateToken", "DeleteToken", "Login", "SetPassword", "Save", "SaveSnapshot", "Restore"],
    ].sort(),
  );
});
