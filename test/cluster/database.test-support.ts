import { sqliteDriver } from "../../server/src/storage/sqlite-driver.ts";

/** better-sqlite3, as the server loads it. */
export const Database: ReturnType<typeof sqliteDriver> = sqliteDriver();
