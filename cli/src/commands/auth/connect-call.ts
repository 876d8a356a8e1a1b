/** What an application needs to connect. */
export interface ApplicationAccess {
  readonly endpoints: readonly string[];
  readonly tokenFile: string;
  /** Undefined for plaintext, and false if the administrator has asked for that. */
  readonly tls: ApplicationTls | false | undefined;
}

/** The TLS settings of an application. */
export interface ApplicationTls {
  /** The paths of its files, by the field of the SDK's `tls` option that takes their contents. */
  readonly files: { ca?: string; cert?: string; key?: string };
  readonly serverName: string | undefined;
}

/** Returns the start of a JavaScript module that connects with these credentials. */
export function connectCall({ endpoints, tokenFile, tls }: ApplicationAccess): string {
  const options = [`  token: () => readFileSync(${JSON.stringify(tokenFile)}, "utf8"),`];
  if (tls === false) options.push("  tls: false,");
  else if (tls !== undefined) options.push(`  tls: () => ({ ${tlsFields(tls).join(", ")} }),`);
  return `import { readFileSync } from "node:fs";
import { connect } from "quorate";

const quorate = await connect(${JSON.stringify(endpoints.join(","))}, {
${options.join("\n")}
});
`;
}

function tlsFields({ files, serverName }: ApplicationTls): string[] {
  const fields = Object.entries(files).map(
    ([name, path]) => `${name}: readFileSync(${JSON.stringify(path)})`,
  );
  return serverName === undefined ? fields : [...fields, `serverName: ${JSON.stringify(serverName)}`];
}
