/** Replaces the package's version, which is read from a file. */
export const VERSION = "0.0.0-simulation";

export function installedVersion(): string {
  return VERSION;
}
