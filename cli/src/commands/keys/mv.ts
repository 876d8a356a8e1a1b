import { transferCommand } from "./transfer-command.ts";

/** `quorate mv FROM TO`: moves a key and everything below it, in one transaction. */
export const mv = transferCommand({ name: "mv", verb: "Move", done: "moved", move: true });
