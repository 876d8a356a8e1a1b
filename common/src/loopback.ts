/**
 * Whether a host is the machine itself, by its spelling alone. Any other name, even `127.example.com`, may
 * lead anywhere. An IPv6 address may have brackets.
 */
export function isLoopbackHost(host: string): boolean {
  return /^\[?(?:localhost\.?|(?:::ffff:)?127(?:\.\d{1,3}){3}|::1)\]?$/i.test(host);
}
