export { freeBytesOf } from "../storage/free-space.ts";
export { inspect } from "./inspection.ts";
export { recover } from "./recovery.ts";
export { regain } from "./regain.ts";
export type * from "./report.ts";
export { restoreSnapshot } from "./snapshot-restore.ts";
export { verifySnapshot } from "./snapshot-verification.ts";
