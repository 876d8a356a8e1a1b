import { create } from "@bufbuild/protobuf";
import { type SearchAuditRequest, type SearchAuditResponse, SearchAuditResponseSchema } from "#proto";
import { directoryKeyOf, keyOf } from "../../../operations/path.ts";
import { changeIn, linePatternOf } from "./audit-match.ts";
import { searchAuditLog } from "./audit-search.ts";

/** Searches the audit log in the file that `log` returns for the changes of a key or subtree. */
export function auditCall(
  log: () => string,
): (call: { readonly request: SearchAuditRequest }) => Promise<SearchAuditResponse> {
  return async ({ request: { path, recursive, cursor } }) => {
    const wanted = { key: recursive ? directoryKeyOf(path) : keyOf(path), recursive };
    const page = await searchAuditLog(
      log(),
      cursor,
      // The count of lost records tells the reader that the answer may be incomplete.
      (record) => (record.lost === undefined ? changeIn(record, wanted) : record),
      linePatternOf(wanted.key),
    );
    return create(SearchAuditResponseSchema, {
      ...page,
      records: page.records.map((each) => JSON.stringify(each)),
    });
  };
}
