import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { call } from "../api/request.ts";
import { useLiveScan } from "./use-live.ts";

/** Whether the user may read the audit log. */
export const MayAudit = createContext(false);

/** Returns a function that says who made the change at a revision, such as " by shop (checkout)"; "" if unknown. */
export function useAuthors(
  path: string,
  recursive: boolean,
): (revision: number | string, user?: string) => string {
  const mayAudit = useContext(MayAudit);
  const { value } = useLiveScan(
    async () => (mayAudit ? await call<Record<string, string>>("applications", { path, recursive }) : {}),
    [path, recursive, mayAudit],
  );
  return (revision, user = "") => {
    const application = value?.[revision] ?? "";
    const author = user !== "" && application !== "" ? `${user} (${application})` : user + application;
    return author === "" ? "" : ` by ${author}`;
  };
}
