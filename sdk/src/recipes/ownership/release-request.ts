/** Path of a release request: below the owner's entry, so that both are deleted together. */
export function requestPath(entryPath: string): string {
  return `${entryPath}/release`;
}
