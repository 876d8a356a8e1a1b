import { sqliteDriver } from "../../server/src/storage/sqlite-driver.js";

/** The version of better-sqlite3 that the server uses with this Node.js. */
export const Database: ReturnType<typeof sqliteDriver> = sqliteDriver();
