import { expect, it } from "vitest";
import { Auth } from "#proto/etcd";
import type { Done } from "../../../node/requests/proposals.ts";
import { Accounts } from "../../../operations/auth/accounts.ts";
import type { AuthNode } from "../../../operations/auth/auth-store.ts";
import { Callers } from "../../../operations/auth/callers.ts";
import { unlimited } from "../../../operations/limits/limiters.ts";
import { RequestClient } from "../../../operations/origin.ts";
import { authKey, authValue, type Command } from "../../../state-machine/index.ts";
import { put, TestMachine } from "../../../state-machine/machine.test-support.ts";
import { Headers } from "../header.ts";
import { userMethods } from "./user-methods.ts";

it("authentication is enabled once root can log in, and adds no token or role", async () => {
  const state = new TestMachine();
  const node = {
    machine: state.machine,
    status: { id: 1, term: 1 },
    read: (fresh: () => void) => fresh(),
    entryApplied: () => Promise.resolve(),
    submit: (command: Command, done: Done) => done(state.command(command)),
  } as unknown as AuthNode & ConstructorParameters<typeof Headers>[0];
  state.run(put(authKey("role", "root"), authValue<"role">({ administrator: true, rules: [] })));
  state.run(put(authKey("user", "root"), authValue<"user">({ id: "1", roles: ["root"] })));
  const accounts = new Accounts(node);
  const enable = async (hasCertificates: boolean): Promise<unknown> => {
    const methods = userMethods(
      state.machine,
      accounts,
      new Headers(node, state.machine, 1),
      hasCertificates,
      new Callers(node),
    );
    const method = methods.find(({ desc }) => desc === Auth.method.authEnable);
    return await method?.serve({} as never, new RequestClient({ user: "" }, "127.0.0.1:1", unlimited));
  };
  await expect(enable(false)).rejects.toThrow("root user has no password");
  expect(accounts.store.isOn).toBe(false);
  await enable(true);
  expect(accounts.store.isOn).toBe(true);
  expect(await accounts.store.all("token")).toEqual([]);
  // To an etcd user, "administrator" is an ordinary role name.
  expect((await accounts.store.all("role")).map(({ name }) => name)).toEqual(["root"]);
});

it("a login is to be retried while authentication is being turned on, so that no client drops its password", async () => {
  const accounts = { logins: { login: async () => ({ token: "" }) } };
  const callers = new Callers({ freshness: {} }, { rootToken: { isPending: true } });
  const methods = userMethods({}, accounts, {}, false, callers);
  const method = methods.find(({ desc }) => desc === Auth.method.authenticate);
  const login = method?.serve(
    { name: "ann", password: "secret" },
    new RequestClient({ user: "" }, "127.0.0.1:1", unlimited),
  );
  await expect(login).rejects.toMatchObject({ code: "UNAVAILABLE" });
});
