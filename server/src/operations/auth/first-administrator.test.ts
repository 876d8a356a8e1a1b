import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pino from "pino";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { hashOf } from "../../node/tokens/new-token.ts";
import { NotThereYet } from "../../options/configuration-error.ts";
import { authKey, authValue, inheritedUsersKey } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { outcomeOf } from "../errors.ts";
import { AuthAdministration } from "./auth-administration.ts";
import { AuthStore } from "./auth-store.ts";
import { AuthTransfer } from "./auth-transfer.ts";
import { Callers } from "./callers.ts";
import { FirstAdministrator } from "./first-administrator.ts";

const TOKEN = "0123456789abcdef".repeat(4);
let dir: string;
let file: string;
let state: TestMachine;
let hasLeader: boolean;
/** Runs before a node's command is applied, as a command that got into the log first. */
let overtaking: (() => Promise<unknown>) | undefined;

/** A node of the cluster in `state`. */
const node = {
  get machine() {
    return state.machine;
  },
  entryApplied: () => Promise.resolve(),
  read: (done) => done(hasLeader ? undefined : { kind: "failure", code: "NO_QUORUM", message: "no leader" }),
  submit: async (command, done) => {
    const first = overtaking;
    overtaking = undefined;
    await first?.();
    done(state.command(command));
  },
  onStop: () => () => undefined,
};
const administration = new AuthAdministration(new AuthStore(node));
const root = { user: "root", tokenHash: hashOf(TOKEN) };

function start({ isFounder = false } = {}) {
  const first = new FirstAdministrator({ node, file, isFounder, logger: pino({ level: "silent" }) });
  const callers = new Callers(node, { rootToken: first });
  const admit = (token?: string, purpose = "change") =>
    outcomeOf((done) => callers.identify({ token, certificateName: () => undefined }, done, purpose));
  const isOpen = () => admit(undefined, "read").then(Boolean, () => false);
  return { first, admit, isOpen };
}

const addUser = (name = "shop") => state.run(put(authKey("user", name), authValue({ id: "01", roles: [] })));

beforeEach(() => {
  vi.useFakeTimers();
  dir = mkdtempSync(join(tmpdir(), "quorate-root-token-"));
  file = join(dir, "token");
  writeFileSync(file, TOKEN);
  [state, hasLeader, overtaking] = [new TestMachine(), true, undefined];
});

afterEach(() => {
  vi.useRealTimers();
  rmSync(dir, { recursive: true });
});

describe.each([true, false])("with root's token, on a node that is a founder: %s", (isFounder) => {
  const savedUser = JSON.stringify({ auth: "user", name: "shop", record: { id: "01", roles: [] } });
  const changes = {
    "adding a user": (caller) => administration.setUser(caller, "shop", []),
    "restoring the users of an open cluster": (caller) =>
      new AuthTransfer(node, new AuthStore(node)).restore(caller, undefined, {
        records: [savedUser],
        enabled: false,
        add: false,
      }),
  };
  const moments = ["without a leader", "before the node's attempt", "during its attempt", "afterwards"];

  describe.each(Object.entries(changes))("%s", (_, change) => {
    it.each(moments)("%s leaves the cluster closed", async (moment) => {
      const { first, admit, isOpen } = start({ isFounder });
      const attempt = async (now: string) => {
        if (now === moment) await admit(TOKEN).then(change).catch(String);
        expect(await isOpen()).toBe(false);
      };
      hasLeader = false;
      const established = first.establish();
      await attempt("without a leader");
      hasLeader = true;
      await attempt("before the node's attempt");
      overtaking = () => attempt("during its attempt");
      await vi.runAllTimersAsync();
      await established;
      await attempt("afterwards");
      expect(overtaking).toBeUndefined();
      expect(await admit(TOKEN)).toEqual(root);
      expect(await start().isOpen()).toBe(false);
    });
  });
});

it("a founder turns authentication on although a node without the file has let a client add a user", async () => {
  const { first, admit, isOpen } = start({ isFounder: true });
  addUser();
  expect(await isOpen()).toBe(false);
  await first.establish();
  expect(await admit(TOKEN)).toEqual(root);
});

it("turns authentication on in recovered data that has users, but only once", async () => {
  addUser();
  state.run(put(inheritedUsersKey, "1"));
  const { first, admit, isOpen } = start();
  expect(await isOpen()).toBe(false);
  await first.establish();
  expect(await admit(TOKEN)).toEqual(root);
  await administration.disable(root);
  const restarted = start();
  await restarted.first.establish();
  expect(await restarted.isOpen()).toBe(true);
});

it.each([true, false])("recovered data keeps root's token as it was; revoked: %s", async (isRevoked) => {
  await start().first.establish();
  const { secret } = await administration.createToken(root, "root", "", 0);
  const successor = { user: "root", tokenHash: hashOf(secret) };
  if (isRevoked) await administration.deleteToken(successor, state.machine.auth.token(hashOf(TOKEN)).id);
  await administration.disable(successor);
  state.run(put(inheritedUsersKey, "1"));
  const { first, admit, isOpen } = start();
  await first.establish();
  expect(await isOpen()).toBe(false);
  expect(await admit(secret)).toEqual(successor);
  expect(await admit(TOKEN).then(Boolean, () => false)).toBe(!isRevoked);
});

it("a slow founder does not undo `auth disable`, even with a command that is already under way", async () => {
  const [slow, slower] = [start({ isFounder: true }), start({ isFounder: true })];
  overtaking = async () => {
    await start({ isFounder: true }).first.establish();
    await administration.disable(root);
  };
  const established = slow.first.establish();
  await vi.runAllTimersAsync();
  await Promise.all([established, slower.first.establish()]);
  expect([await slow.isOpen(), await slower.isOpen()]).toEqual([true, true]);
});

it("a cluster that is open by its own history keeps serving, also without a leader", async () => {
  addUser();
  const { first, isOpen } = start();
  hasLeader = false;
  expect(await isOpen()).toBe(true);
  hasLeader = true;
  await first.establish();
  expect(await isOpen()).toBe(true);
});

it("a new node serves nobody while it replays the time when its cluster was open", async () => {
  const { first, isOpen } = start();
  addUser();
  expect(await isOpen()).toBe(false);
  await first.establish();
  expect(await isOpen()).toBe(true);
});

describe("the file", () => {
  const losses = [
    ["deleted", () => rmSync(file)],
    ["emptied", () => writeFileSync(file, "")],
  ];

  it.each(losses)("can be %s once authentication is on", async (_, destroy) => {
    await start().first.establish();
    destroy();
    const { first, admit } = start();
    await first.establish();
    expect(await admit(TOKEN)).toEqual(root);
  });

  it.each(losses)("can be %s on a node that joins a cluster with authentication", async (_, destroy) => {
    destroy();
    const { first, isOpen } = start();
    expect(await isOpen()).toBe(false);
    state.enableAuth("root");
    await first.establish();
    expect(first.isPending).toBe(false);
  });

  it("stops a node that may need it if it contains something else than a token", () => {
    writeFileSync(file, "short");
    expect(() => start()).toThrow("openssl rand");
  });

  it("must exist when a founder starts", () => {
    rmSync(file);
    expect(() => start({ isFounder: true })).toThrow(NotThereYet);
  });

  it("is awaited by a node whose cluster turns out to need it", async () => {
    rmSync(file);
    const { first, admit, isOpen } = start();
    const established = first.establish();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(first.obstacle).toContain(`${file} cannot be read`);
    expect(await isOpen()).toBe(false);
    writeFileSync(file, TOKEN);
    await vi.runAllTimersAsync();
    await established;
    expect(await admit(TOKEN)).toEqual(root);
    expect(first.obstacle).toBeUndefined();
  });
});
