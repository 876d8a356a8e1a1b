import { idText } from "../raft/index.ts";

/** Provides member names and the current term to the logger. Both are unknown until the node has started. */
export class MemberNames {
  /** Returns the current term, or 0 if there is none yet. */
  term: () => number = () => 0;

  /** Returns a member's name, or undefined if it is unknown. */
  lookUp: (id: number) => string | undefined = () => undefined;

  /** Formats a member's name and ID for logging: `n2 (000c0ffee0001234)`. */
  label(id: number): string {
    const name = this.lookUp(id);
    return name === undefined ? idText(id) : `${name} (${idText(id)})`;
  }
}
