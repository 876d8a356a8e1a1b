import { spawn } from "node:child_process";
import type { TlsOptions } from "#sdk";
import { currentTls } from "../../arguments/global-options.ts";
import { getWithUpgrade, RejectedCertificate } from "../../cluster/http-port.ts";
import { httpUrlOf } from "../../cluster/node-addresses.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** The command on each platform that opens a URL in the default browser. */
const openers: Readonly<Record<string, readonly [program: string, ...args: string[]]>> = {
  darwin: ["open"],
  win32: ["rundll32", "url.dll,FileProtocolHandler"],
};

/** `quorate console`: opens the console of a node in a browser. */
export const consoleCommand = defineCommand({
  name: "console",
  summary: "Open a node's web console, which shows the cluster and its keys, locks and users",
  details:
    "Also prints the console's address. Without a URL, the console's port is assumed to be the --endpoints port plus 2, as after `quorate init` and in `quorate dev`. If that port has TLS, the address begins with https.",
  positionals: { url: { describe: "URL of a node's HTTP port, such as http://HOST:7402" } },
  options: { print: { type: "boolean", describe: "Print the address without opening a browser" } },
  examples: [
    ["quorate console", "Open the console of the local cluster, or of the cluster at --endpoints"],
    ["quorate console http://10.0.0.1:7402", "Open the console of another node"],
  ],
  async run({ url, print }, { options, output, terminal }) {
    const candidates = url === undefined ? options.endpoints.map(httpUrlOf) : [url];
    const tls = currentTls(options);
    const address = await firstReachable(candidates, tls);
    output.document({ url: address }, () => `${address}\n`);
    if (tls !== undefined && address.startsWith("http:")) {
      terminal.error(
        "note: unlike the client port, this port has no TLS, so what you enter is not encrypted",
      );
    }
    if (print === true || !terminal.interactive) return;
    if (address.startsWith("https:") && tls?.ca !== undefined) {
      terminal.error(
        'note: if the browser warns about the certificate, see "With a private CA" in docs/console.md',
      );
    }
    openBrowser(address);
  },
});

/** The timeout for a node's response, in milliseconds. */
const RESPONSE_TIMEOUT_MS = 3_000;

async function firstReachable(addresses: readonly string[], tls: TlsOptions | undefined): Promise<string> {
  const problems: string[] = [];
  for (const address of addresses) {
    if (!/^https?:/.test(address) || !URL.canParse(address)) {
      throw new CommandFailure(
        exitCode.usage,
        `"${address}" is not a URL; expected one such as http://127.0.0.1:7402`,
      );
    }
    try {
      const { url } = await getWithUpgrade(new URL("/livez", address), tls, RESPONSE_TIMEOUT_MS);
      return new URL("/", url).href;
    } catch (error) {
      // The browser may trust a certificate that this process does not.
      if (error instanceof RejectedCertificate) return new URL("/", error.url).href;
      problems.push(new URL(address).host);
    }
  }
  throw new CommandFailure(
    exitCode.unavailable,
    `no node responds at ${problems.join(", ")}: check the nodes with \`quorate status\`, or specify a node's --http-listen address, as in \`quorate console http://HOST:7402\``,
  );
}

/** Opens a URL in the default browser, if one is available. */
function openBrowser(address: string): void {
  const [program, ...args] = openers[process.platform] ?? ["xdg-open"];
  const child = spawn(program, [...args, address], { stdio: "ignore", detached: true });
  // The URL has been printed, so the user can open it manually if the command is missing.
  child.on("error", () => undefined);
  child.unref();
}
