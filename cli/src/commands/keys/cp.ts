import { transferCommand } from "./transfer-command.ts";

/** `quorate cp FROM TO`: copies a key and everything below it, in one transaction. */
export const cp = transferCommand({ name: "cp", verb: "Copy", done: "copied", move: false });
