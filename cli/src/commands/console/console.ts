import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { consoleAddress } from "./console-address.js";
import { openBrowser } from "./open-browser.js";

/** `quorate console`: opens the console of a node in a browser. */
export const consoleCommand = defineCommand({
  name: "console",
  summary: "Open the web console of a node: the cluster, its keys, locks, users",
  details:
    "Also prints the console's address. Without a URL, it uses the port two above that of --endpoints, as in `quorate dev`.",
  positionals: { url: { describe: "The HTTP port of a node, http://HOST:7402" } },
  options: { print: { type: "boolean", describe: "Print the address without opening a browser" } },
  examples: [
    ["quorate console", "Open the console of the local cluster, or of --endpoints"],
    ["quorate console http://10.0.0.1:7402", "Open the console of another node"],
  ],
  async run({ url, print }, { options, output, terminal }) {
    const asked = url === undefined ? options.endpoints.map(consoleAddress) : [url];
    const address = await firstThatAnswers(asked);
    output.document({ url: address }, () => `${address}\n`);
    if (print !== true && terminal.interactive) openBrowser(address);
  },
});

/** Milliseconds that a node may take to answer. */
const ANSWER_MS = 3_000;

async function firstThatAnswers(addresses: readonly string[]): Promise<string> {
  const problems: string[] = [];
  for (const address of addresses) {
    if (!/^https?:/.test(address) || !URL.canParse(address)) {
      throw new CommandFailure(
        exitCode.usage,
        `"${address}" is not a URL; write for example http://127.0.0.1:7402`,
      );
    }
    try {
      await fetch(new URL("/livez", address), { signal: AbortSignal.timeout(ANSWER_MS) });
      return new URL("/", address).href;
    } catch (error) {
      // A certificate that only the browser knows is no reason against it.
      if (address.startsWith("https:") && /certificate/i.test(String((error as Error).cause))) return address;
      problems.push(new URL(address).host);
    }
  }
  throw new CommandFailure(
    exitCode.unavailable,
    `no node responds at ${problems.join(", ")}: give the address of --http-listen, as in \`quorate console http://HOST:7402\``,
  );
}
