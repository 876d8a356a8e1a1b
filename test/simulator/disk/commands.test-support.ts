import {
  type CommandBody,
  type Compare,
  type DeleteRange,
  type Put,
  type Range,
  StateMachine,
} from "../../../server/src/state-machine/index.ts";

/** Builds a put of a short string, in the form that the log codec decodes to. */
export function put(key: string, text = "", options: Partial<Put> = {}): Put {
  return {
    kind: "put",
    key,
    value: text,
    lease: 0,
    sequential: false,
    returnPrevious: false,
    ignoreValue: false,
    ignoreLease: false,
    ...options,
  };
}

/** Builds a delete of one key. */
export function del(key: string, returnPrevious: boolean): DeleteRange {
  return { kind: "delete", key, end: undefined, subtree: false, returnPrevious };
}

/** Builds a read of all keys starting at `key`. */
export function readFrom(key: string): Range {
  return {
    kind: "range",
    key,
    end: "",
    limit: 0,
    revision: 0,
    keysOnly: false,
    countOnly: false,
    childrenOf: undefined,
  };
}

/** Builds a comparison that holds if the key's version is greater than `version`. */
export function isNewerThan(key: string, version: number): Compare {
  return {
    key,
    end: undefined,
    subtree: false,
    relation: "greater",
    target: { kind: "version", number: version },
  };
}

/** Creates a state machine without storage. */
export function newMachine(): StateMachine {
  return new StateMachine({ change: () => undefined });
}

/** Applies one command outside any session, as the next entry. */
export function run(machine: StateMachine, body: CommandBody): void {
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  machine.apply(machine.appliedIndex + 1, 1, [command]);
}
