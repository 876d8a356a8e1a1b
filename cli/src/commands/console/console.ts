import { spawn } from "node:child_process";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { consoleAddress } from "./console-address.js";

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
    "Also prints the console's address. Without a URL, the console's port is assumed to be the --endpoints port plus 2, as in `quorate dev`.",
  positionals: { url: { describe: "URL of a node's HTTP port, such as http://HOST:7402" } },
  options: { print: { type: "boolean", describe: "Print the address without opening a browser" } },
  examples: [
    ["quorate console", "Open the console of the local cluster, or of the cluster at --endpoints"],
    ["quorate console http://10.0.0.1:7402", "Open the console of another node"],
  ],
  async run({ url, print }, { options, output, terminal }) {
    const candidates = url === undefined ? options.endpoints.map(consoleAddress) : [url];
    const address = await firstReachable(candidates);
    output.document({ url: address }, () => `${address}\n`);
    if (print !== true && terminal.interactive) openBrowser(address);
  },
});

/** The timeout for a node's response, in milliseconds. */
const RESPONSE_TIMEOUT_MS = 3_000;

async function firstReachable(addresses: readonly string[]): Promise<string> {
  const problems: string[] = [];
  for (const address of addresses) {
    if (!/^https?:/.test(address) || !URL.canParse(address)) {
      throw new CommandFailure(
        exitCode.usage,
        `"${address}" is not a URL; expected one such as http://127.0.0.1:7402`,
      );
    }
    try {
      await fetch(new URL("/livez", address), { signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
      return new URL("/", address).href;
    } catch (error) {
      // Ignore certificate errors: the browser may trust a certificate that this process does not.
      if (address.startsWith("https:") && /certificate/i.test(String((error as Error).cause))) return address;
      problems.push(new URL(address).host);
    }
  }
  throw new CommandFailure(
    exitCode.unavailable,
    `no node responds at ${problems.join(", ")}: specify the node's --http-listen address, as in \`quorate console http://HOST:7402\``,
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
