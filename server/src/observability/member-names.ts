import { idText } from "../raft/index.js";

/** Provides member names and the current term to the logger. Both are unknown until the node has started. */
export class MemberNames {
  /** The present term; 0 while there is none. */
  term: () => number = () => 0;

  /** The name of a member; undefined when nobody knows it. */
  lookUp: (id: number) => string | undefined = () => undefined;

  /** Name and id of a member, as the log has it: `n2 (000c0ffee0001234)`. */
  label(id: number): string {
    const name = this.lookUp(id);
    return name === undefined ? idText(id) : `${name} (${idText(id)})`;
  }
}
