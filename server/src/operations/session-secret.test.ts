import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { TestMachine } from "../state-machine/machine.test-support.ts";
import { keepAlive } from "./leases/keep-alive.ts";
import { unlimited } from "./limits/limiters.ts";
import { RequestClient } from "./origin.ts";
import {
  checkQuerySecret,
  checkSecret,
  checkSession,
  noSecret,
  type PresentedSecret,
  presentedSecret as shown,
} from "./session-secret.ts";

const SECRET = "a secret";

/** A node that learns of the session only through a linearizable read. */
function laggingNode() {
  const t = new TestMachine();
  const session = { kind: "grant", ttlMs: 10_000, lease: 0, session: true } as const;
  const node = {
    machine: t.machine,
    read: (fresh: () => void) => {
      if (t.machine.leaseInfo(1) === undefined) t.run({ ...session, secretHash: shown(SECRET).hash });
      fresh();
    },
    renewLeases: (ids: readonly number[], _peek: boolean, done: (ttlsMs: readonly number[]) => void) =>
      done(ids.map(() => 10_000)),
  };
  const codeOf = (refusalOf: typeof checkSecret, secret: PresentedSecret, id = 1): string | undefined => {
    let code: string | undefined = "no answer";
    checkSession(node, id, secret, refusalOf, (problem) => {
      code = problem?.code;
    });
    return code;
  };
  return { node, codeOf };
}

it("using a session requires its secret, even on a node that has not applied its creation yet", () => {
  expect(laggingNode().codeOf(checkSecret, noSecret)).toBe("PERMISSION_DENIED");
  expect(laggingNode().codeOf(checkSecret, shown("another"))).toBe("PERMISSION_DENIED");
  expect(laggingNode().codeOf(checkSecret, shown(SECRET))).toBeUndefined();
  expect(laggingNode().codeOf(checkSecret, shown(SECRET), 2)).toBe("SESSION_EXPIRED");
});

it("the hash of a session secret permits only outcome queries", () => {
  const hash = shown(createHash("sha256").update(SECRET).digest("hex"));
  expect(laggingNode().codeOf(checkQuerySecret, hash)).toBeUndefined();
  expect(laggingNode().codeOf(checkQuerySecret, shown(SECRET))).toBeUndefined();
  expect(laggingNode().codeOf(checkQuerySecret, noSecret)).toBe("PERMISSION_DENIED");
  expect(laggingNode().codeOf(checkSecret, hash)).toBe("PERMISSION_DENIED");
});

it("a session keepalive requires the secret, or the session's own stream", () => {
  const renewed = (secret: PresentedSecret | undefined, sessionId = 0): string => {
    const answers: string[] = [];
    const client = new RequestClient({ user: "" }, "", unlimited);
    keepAlive(laggingNode().node, [1], { client, sessionId, secret }, ({ kind }) => answers.push(kind));
    return answers.join();
  };
  expect([renewed(shown(SECRET)), renewed(undefined, 1)]).toEqual(["keptAlive", "keptAlive"]);
  expect([renewed(undefined), renewed(shown("another"))]).toEqual(["failure", "failure"]);
});

it("rejects an overlong session secret", () => {
  expect(() => shown("x".repeat(129))).toThrow("limited to 128 characters");
});
