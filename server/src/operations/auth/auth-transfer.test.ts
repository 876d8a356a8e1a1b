import { beforeEach, describe, expect, it } from "vitest";
import { authKey, authOnKey, authValue, type Command, type Result } from "../../state-machine/index.ts";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { type AuthNode, AuthStore } from "./auth-store.ts";
import { AuthTransfer, type Restoration } from "./auth-transfer.ts";
import { type Caller, nobody } from "./callers.ts";

const line = (auth: string, name: string, record: object): string => JSON.stringify({ auth, name, record });

/** The records of a cluster where root and anna are administrators, and bert has no permissions. */
const records = [
  line("role", "all", { administrator: true, rules: [] }),
  line("user", "anna", { id: "0a", roles: ["all"] }),
  line("user", "root", { id: "0b", roles: ["all"] }),
  line("user", "bert", { id: "0c", roles: [] }),
];

const root: Caller = { user: "root", tokenHash: undefined };

let state: TestMachine;
let transfer: AuthTransfer;

beforeEach(() => {
  state = new TestMachine();
  const node = {
    machine: state.machine,
    read: (fresh: () => void) => fresh(),
    entryApplied: () => Promise.resolve(),
    submit: (command: Command, told: (result: Result) => void) => told(state.command(command)),
  } as unknown as AuthNode;
  transfer = new AuthTransfer(node, new AuthStore(node));
});

function restored(given: Partial<Restoration>, caller = nobody, certified?: string) {
  return transfer.restore(caller, certified, { records, enabled: false, add: false, ...given });
}

/** Returns the names of the test users that exist in the cluster. */
function known(): readonly string[] {
  const { auth } = state.machine;
  return ["anna", "root", "bert", "planted"].filter((name) => auth.person(name) !== undefined);
}

describe("restoring users", () => {
  it("restored users replace all existing ones in the same step that enables authentication", async () => {
    state.run(put(authKey("role", "planted"), authValue<"role">({ administrator: true, rules: [] })));
    state.run(put(authKey("user", "planted"), authValue<"user">({ id: "0d", roles: ["planted"] })));
    state.run(put("/a", "kept"));
    const { revision } = state.machine;
    const { token, tokenId } = await restored({ enabled: true });
    expect(state.machine.revision).toBe(revision + 1);
    expect([state.machine.auth.isOn, known()]).toEqual([true, ["anna", "root", "bert"]]);
    expect([token, tokenId]).toEqual([expect.stringMatching(/^quorate_/), expect.any(String)]);
    expect(state.text("/a")).toBe("kept");
    const more = { records: [line("user", "planted", { id: "0d", roles: [] })], add: true };
    await expect(restored(more)).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    await restored(more, root);
    expect(known()).toHaveLength(4);
  });

  it("a restore neither disables authentication nor leaves the cluster without an administrator", async () => {
    await restored({});
    expect([state.machine.auth.isOn, known()]).toEqual([false, ["anna", "root", "bert"]]);
    const withoutAdministrator = { records: records.slice(3), enabled: true };
    await expect(restored(withoutAdministrator)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    await restored({ enabled: true });
    await expect(restored({}, root)).rejects.toThrow("authentication is enabled here");
    expect(state.text(authOnKey)).toBe("1");
  });

  it("a restore continues as the caller if the backup has that user as an administrator", async () => {
    const restoringUser = async (caller: Caller, certified?: string): Promise<string | undefined> => {
      state.by("root", del(authOnKey));
      await restored({ enabled: true }, caller, certified);
      const tokens = state.range(authKey("token", ""), { end: authKey("token", "z") }).entries;
      return /"user":"(\w+)"/.exec(state.text(tokens[0]?.key ?? "") ?? "")?.[1];
    };
    expect(await restoringUser(nobody)).toBe("anna");
    expect(await restoringUser(root)).toBe("root");
    expect(await restoringUser(nobody, "root")).toBe("root");
    // Another user's token would be rejected together with this certificate.
    await expect(restored({ enabled: true }, root, "bert")).rejects.toThrow("use another certificate");
    expect(await restoringUser(nobody, "somebody-else")).toBe("anna");
  });
});

it("saving users requires an administrator, even while authentication is off", async () => {
  await restored({});
  await expect(transfer.save(nobody, 0, "")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  const { enabled, records: saved, next } = await transfer.save(root, 0, "");
  expect([enabled, next, [...saved].sort()]).toEqual([false, "", [...records].sort()]);
});

it("users are saved in pages at a single revision", async () => {
  await restored({ enabled: true });
  for (let at = 0; at < 1_500; at += 1) {
    state.by("root", put(authKey("user", `u${at}`), authValue<"user">({ id: "0e", roles: [] })));
  }
  const { revision } = state.machine;
  state.by("root", put(authKey("user", "later"), authValue<"user">({ id: "0f", roles: [] })));
  const saved: string[] = [];
  let answers = 0;
  for (let next: string | undefined = ""; next !== undefined; answers += 1) {
    const answer = await transfer.save(root, revision, next);
    saved.push(...answer.records);
    next = answer.next || undefined;
  }
  // The number of records includes the auth token that the restore created for its caller.
  expect([answers, new Set(saved).size, saved.length]).toEqual([2, 1_505, 1_505]);
  expect(saved.join()).not.toContain("later");
});
