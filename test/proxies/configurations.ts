import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../cli/cli-run.ts";

/** What a reader of the manual has to fill in. */
export interface Site {
  /** A folder for the proxy's own files. */
  readonly dir: string;
  /** The addresses that the proxy listens on. */
  readonly endpoints: readonly string[];
  readonly nodes: readonly { readonly endpoint: string; readonly httpPort: number }[];
  /** The files of the proxy's certificate, if TLS is used. */
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
}

type Edit = readonly [printed: string, actual: string];

/** Returns a file of deploy/proxies with these edits. Throws if one does not apply. */
function shipped(file: string, edits: readonly Edit[]): string {
  let text = readFileSync(join(root, "deploy/proxies", file), "utf8");
  for (const [from, to] of edits) {
    if (!text.includes(from)) throw new Error(`${file} has no "${from}"`);
    text = text.replaceAll(from, to);
  }
  return text;
}

/** The shipped configuration with local addresses and folders, and the changes that it describes for TLS. */
export function nginxConfiguration({ dir, endpoints, nodes, tls }: Site): string {
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (name) => `${name}_temp_path ${join(dir, name)};`,
  );
  const edits = endpoints.flatMap((endpoint, i): Edit[] => [
    [`server 10.0.0.${i + 1}:7400`, `server ${nodes[i]?.endpoint}`],
    [` 74${i}0 n${i + 1};`, ` ${endpoint.split(":")[1]} n${i + 1};`],
    [`listen 74${i}0`, `listen ${endpoint}`],
  ]);
  edits.push(["http {", `http { access_log off; ${folders.join(" ")}`]);
  if (tls !== undefined) {
    edits.push(
      [" http2;", " ssl http2;"],
      ["server {", `server { ssl_certificate ${tls.cert}; ssl_certificate_key ${tls.key};`],
      ["grpc://", "grpcs://"],
    );
  }
  return `daemon off; master_process off; pid ${dir}/nginx.pid; error_log stderr;\n${shipped("nginx.conf", edits)}`;
}

/** The shipped configuration with local addresses. The nodes share a host, so each has its own HTTP port. */
export function haproxyConfiguration({ endpoints, nodes }: Site): string {
  return shipped("haproxy.cfg", [
    ["bind :7400", `bind ${endpoints[0]}`],
    [" port 7402", ""],
    ...nodes.map(
      ({ endpoint, httpPort }, i): Edit => [`10.0.0.${i + 1}:7400`, `${endpoint} port ${httpPort}`],
    ),
  ]);
}

/** The same in HTTP mode, in which HAProxy terminates HTTP/2 and chooses a node for each stream. */
export function haproxyHttpConfiguration(site: Site): string {
  return haproxyConfiguration(site)
    .replace("mode tcp", "mode http")
    .replace(/bind \S+/, "$& proto h2")
    .replaceAll(/server n\d \S+/g, "$& proto h2 check-proto h1");
}
