import { connect, type Quorate, QuorateError, type Right, type RoleRule } from "#sdk";
import { currentProcess } from "../world/world.ts";
import { registerPaths } from "./registers.ts";

/** The users that clients log in as. Each has a register named after it, such as "/r/a" for user "a". */
const users = ["a", "b", "c"] as const;
const roles = ["first", "second", "third"] as const;
const rights: readonly Right[] = ["list", "read", "watch", "write", "delete"];

/** Paths used in rules, including the user's own. */
const places = ["/", "/r", "/r", ...registerPaths, "/s", "/l", `/r/${"$"}{user}`] as const;

const CALL_TIMEOUT_MS = 3_000;
const PAUSE_MS = 100;

/** Salt for a fork of a client's random source; must be unique. */
const USER_SALT = 21;

/** The users' tokens, which the operator distributes out of band. */
export class Credentials {
  readonly #secrets = new Map<string, string>();

  handOut(user: string, secret: string): void {
    this.#secrets.set(user, secret);
  }

  /** Returns the token that the user's clients send, or an invalid token if none has been issued yet. */
  secretOf(user: string): string {
    return this.#secrets.get(user) ?? "none";
  }

  /** Picks a user for the current process. Returns a getter for its current token. */
  pickUser(): () => string {
    const user = currentProcess().random.fork(USER_SALT).pick(users);
    return () => this.secretOf(user);
  }
}

/**
 * Enables authentication, and keeps changing users and permissions until the run ends. Then disables
 * authentication for the final checks.
 */
export class Operator {
  readonly #credentials: Credentials;
  readonly #changeMs: number;
  readonly #stopping: () => boolean;
  done = false;

  /** Makes a change every `changeMs` milliseconds on average. */
  constructor(credentials: Credentials, changeMs: number, stopping: () => boolean) {
    this.#credentials = credentials;
    this.#changeMs = changeMs;
    this.#stopping = stopping;
  }

  async run(endpoints: readonly string[]): Promise<void> {
    const token = (): string => this.#credentials.secretOf("operator");
    const quorate = await connect(endpoints, {
      session: false,
      requestTimeoutMs: CALL_TIMEOUT_MS,
      token,
      tls: false,
    });
    await this.#until(() => quorate.auth.setRole("operators", { administrator: true }));
    await this.#add(quorate, "operator", ["operators"]);
    for (const role of roles) await this.#until(() => this.#setRole(quorate, role));
    for (const user of users) await this.#add(quorate, user, roles);
    await this.#enableAuth(quorate);
    const { random } = currentProcess();
    while (!this.#stopping()) {
      await this.#pause(random.exponential(this.#changeMs));
      await this.#change(quorate);
    }
    await this.#until(() => quorate.auth.disable());
    await quorate.close();
    this.done = true;
  }

  /** Enables authentication. An earlier attempt may have succeeded with its response lost. */
  async #enableAuth(quorate: Quorate): Promise<void> {
    await this.#until(async () => {
      if (!(await quorate.auth.whoAmI()).enabled) await quorate.auth.enable();
    });
  }

  async #change(quorate: Quorate): Promise<void> {
    const { random } = currentProcess();
    const user = random.pick(users);
    const drawn = random.next();
    if (drawn < 0.55) await this.#once(() => this.#setRole(quorate, random.pick(roles)));
    else if (drawn < 0.75) {
      const some = random.shuffled(roles).slice(0, random.integer(0, roles.length));
      await this.#once(() => quorate.auth.setUser(user, some));
    } else if (drawn < 0.9) await this.#replaceToken(quorate, user);
    else if (drawn < 0.96) {
      await this.#once(() => quorate.auth.deleteUser(user));
      await this.#pause(random.exponential(PAUSE_MS));
      await this.#add(quorate, user, roles);
    } else {
      await this.#once(() => quorate.auth.disable());
      await this.#pause(random.exponential(PAUSE_MS));
      await this.#enableAuth(quorate);
    }
  }

  async #setRole(quorate: Quorate, role: string): Promise<void> {
    const { random } = currentProcess();
    const rules = Array.from({ length: random.integer(1, 3) }, (_, at): RoleRule => {
      const path = random.pick(places);
      // Most roles get most permissions; otherwise few operations would succeed.
      const deny = at > 0 && random.chance(0.4);
      const some = random.chance(deny ? 0.2 : 0.7) ? rights : rights.filter(() => random.chance(0.5));
      return {
        path,
        deny,
        rights: some.length === 0 ? ["list"] : some,
        recursive: path === "/" || random.chance(0.8),
      };
    });
    await quorate.auth.setRole(role, { rules });
  }

  /** Creates a token and deletes the user's other tokens, sometimes before the new one exists. */
  async #replaceToken(quorate: Quorate, user: string): Promise<void> {
    const tokens: { readonly id: string; readonly user: string }[] = [];
    await this.#once(async () => {
      tokens.push(...(await quorate.auth.listTokens()).filter((token) => token.user === user));
    });
    const takeBack = async (): Promise<void> => {
      for (const { id } of tokens) await this.#once(() => quorate.auth.deleteToken(id));
    };
    const first = currentProcess().random.chance(0.5);
    if (first) await takeBack();
    await this.#handOut(quorate, user);
    if (!first) await takeBack();
  }

  async #add(quorate: Quorate, user: string, given: readonly string[]): Promise<void> {
    await this.#until(() => quorate.auth.setUser(user, given));
    await this.#handOut(quorate, user);
  }

  async #handOut(quorate: Quorate, user: string): Promise<void> {
    await this.#until(async () => {
      const { secret } = await quorate.auth.createToken(user);
      this.#credentials.handOut(user, secret);
    });
  }

  /** Repeats a call until it succeeds. */
  async #until(call: () => Promise<void>): Promise<void> {
    while (!(await this.#once(call))) await this.#pause(PAUSE_MS);
  }

  async #once(call: () => Promise<unknown>): Promise<boolean> {
    try {
      await call();
      return true;
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      return false;
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, ms));
  }
}
