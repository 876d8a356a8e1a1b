import { isAuthName, NAME_BYTES_MAX } from "#common/backup/auth-records";
import { RequestError } from "../errors.ts";

/** Checks the name of a user or role. */
export function checkedName(name: string, what: string): string {
  if (isAuthName(name)) return name;
  throw new RequestError(
    "INVALID_ARGUMENT",
    `the name of ${what} must have 1 to ${NAME_BYTES_MAX} bytes of UTF-8, without control characters`,
  );
}
