import { status } from "@grpc/grpc-js";
import type { EtcdClient } from "../etcd-client.ts";
import { type AuthStep, type Caller, guest, leases, roles } from "./auth-steps.ts";
import { plain } from "./plain.ts";
import { all, answerTo, refusalOf, type Transcript } from "./run.ts";

const users = ["root", "ann", "bob"] as const;
const password = "correct horse";
const withoutToken = { code: status.INVALID_ARGUMENT, details: "etcdserver: user name is empty" };

/** Enables authentication on a server until disposal, and holds a client for each caller. */
export class Authenticating implements AsyncDisposable {
  readonly #clients: Readonly<Record<Caller, EtcdClient>>;

  private constructor(clients: Readonly<Record<Caller, EtcdClient>>) {
    this.#clients = clients;
  }

  static async begin(nobody: EtcdClient): Promise<Authenticating> {
    for (const name of users) await nobody.call("userAdd", { name, password });
    await nobody.call("userGrantRole", { user: "root", role: "root" });
    await nobody.call("authEnable", {});
    const login = async (name: string): Promise<EtcdClient> =>
      nobody.withToken((await nobody.call("authenticate", { name, password })).token);
    const [root, ann, bob] = [await login("root"), await login("ann"), await login("bob")];
    return new Authenticating({ root, ann, bob, nobody });
  }

  /** Clears the store and the roles, and runs the steps. */
  async transcriptOf(steps: readonly AuthStep[]): Promise<Transcript> {
    const { root } = this.#clients;
    await root.call("deleteRange", all);
    for (const ID of leases) {
      await answerTo(root, "leaseRevoke", { ID });
      await this.#clients.ann.call("leaseGrant", { ID, TTL: 1_000n });
    }
    await answerTo(root, "userDelete", { name: guest });
    for (const role of roles) {
      await answerTo(root, "roleDelete", { role });
      await root.call("roleAdd", { name: role });
    }
    const answers: unknown[] = [];
    for (const { by, kind, request } of steps) answers.push(await this.#ask(by, kind, request));
    // Do not compare revisions: unlike etcd's, Quorate's revision also increases when users or roles change.
    return { answers: answers.map((answer) => plain(answer, { base: undefined })), watches: [] };
  }

  async #ask(by: Caller, kind: AuthStep["kind"], request: object): Promise<unknown> {
    if (kind !== "watch") return await answerTo(this.#clients[by], kind, request);
    const call = this.#clients[by].watch();
    call.send({ case: "createRequest", value: request as never });
    try {
      const [answer] = await call.until((answers) => answers.length > 0);
      // Without a token, etcd rejects each watch, whereas Quorate rejects the whole stream: see server/src/api/etcd/README.md.
      return answer?.cancelReason.endsWith(withoutToken.details) ? withoutToken : answer;
    } catch (error) {
      return refusalOf(error);
    } finally {
      call.end();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { root, nobody } = this.#clients;
    for (const ID of leases) await answerTo(root, "leaseRevoke", { ID });
    await root.call("authDisable", {});
    for (const name of (await nobody.call("userList", {})).users) await nobody.call("userDelete", { name });
    for (const role of (await nobody.call("roleList", {})).roles) await nobody.call("roleDelete", { role });
  }
}
