/** Replaces the package's version, which is read from a file. */
export function installedVersion(): string {
  return "0.0.0-simulation";
}
