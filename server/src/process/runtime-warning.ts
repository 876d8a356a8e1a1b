/** Returns a warning if docs/installation.md advises against this version of Node.js, such as "24.16.0". */
export function runtimeWarning(version: string): string | undefined {
  if (!/^24\.1[5-8]\./.test(version)) return undefined;
  return `Node.js ${version} has a memory error in HTTP/2, which can kill this node with SIGSEGV: upgrade to the newest release of Node.js 24`;
}
