export { freeBytesOf } from "../storage/free-space.js";
export { inspect } from "./inspection.js";
export { recover } from "./recovery.js";
export { regain } from "./regain.js";
export type * from "./report.js";
export { restoreSnapshot } from "./snapshot-restore.js";
export { verifySnapshot } from "./snapshot-verification.js";
