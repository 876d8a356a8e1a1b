/** The JSON field with the cluster's history ID, if known. Scripts can pass it to `--history`. */
export function historyJson(history: string | undefined): { readonly history?: string } {
  return history === undefined ? {} : { history };
}
