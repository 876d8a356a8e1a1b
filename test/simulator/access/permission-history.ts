import type { Change } from "../../../server/src/state-machine/index.ts";

/** A rule of a role. */
export interface RuleSeen {
  readonly deny: boolean;
  readonly rights: readonly string[];
  /** A path; "" is the root. */
  readonly key: string;
  readonly recursive: boolean;
}

/** All users, roles and tokens, as of one revision. */
export interface RightsState {
  /** The revision of the change that produced this state. */
  readonly revision: number;
  /** Whether authentication is on. */
  readonly on: boolean;
  readonly users: ReadonlyMap<string, { readonly id: string; readonly roles: readonly string[] }>;
  readonly roles: ReadonlyMap<
    string,
    { readonly administrator: boolean; readonly rules: readonly RuleSeen[] }
  >;
  /** The tokens, keyed by their SHA-256. */
  readonly tokens: ReadonlyMap<string, { readonly user: string; readonly userId: string }>;
}

const nobody: RightsState = { revision: 0, on: false, users: new Map(), roles: new Map(), tokens: new Map() };

/** Key prefix under which the cluster stores users, roles and tokens. */
const PREFIX = "\0auth/";

/**
 * Every version of the permissions in a run, recorded when the first node applies it. All access is checked
 * against this history.
 */
export class PermissionHistory {
  readonly #states: RightsState[] = [nobody];
  /** The owner of every token ever issued, keyed by the token's SHA-256. */
  readonly #owners = new Map<string, string>();
  /** Whether authentication was ever on. */
  wasOn = false;

  get latest(): RightsState {
    return this.#states[this.#states.length - 1] ?? nobody;
  }

  /** Returns the user to whom the token was issued, or "" for an unknown token. */
  ownerOf(token: string): string {
    return this.#owners.get(token) ?? "";
  }

  /** Records the changes of the next command. */
  changed(changes: readonly Change[]): void {
    const revision = changes[0]?.revision;
    const own = changes.filter(({ key }) => key.startsWith(PREFIX));
    if (revision === undefined || own.length === 0) return;
    let { on } = this.latest;
    const tables = {
      user: new Map(this.latest.users),
      role: new Map(this.latest.roles),
      token: new Map(this.latest.tokens),
    };
    for (const { key, entry } of own) {
      const [kind = "", name = ""] = key.slice(PREFIX.length).split("/");
      if (kind === "on") on = entry !== undefined;
      else if (kind === "user" || kind === "role" || kind === "token") {
        const table: Map<string, unknown> = tables[kind];
        if (entry === undefined) table.delete(name);
        else table.set(name, JSON.parse(Buffer.from(entry.value as string).toString()));
      }
    }
    this.wasOn ||= on;
    for (const [token, { user }] of tables.token) this.#owners.set(token, user);
    this.#states.push({ revision, on, users: tables.user, roles: tables.role, tokens: tables.token });
  }

  /** Returns the permissions at a revision. */
  at(revision: number): RightsState {
    return this.#states[this.#positionAt(revision)] ?? nobody;
  }

  /** Returns every version of the permissions between two revisions. */
  between(from: number, to: number): readonly RightsState[] {
    return this.#states.slice(this.#positionAt(from), this.#positionAt(to) + 1);
  }

  #positionAt(revision: number): number {
    let position = this.#states.length - 1;
    while (position > 0 && (this.#states[position]?.revision ?? 0) > revision) position--;
    return position;
  }
}
