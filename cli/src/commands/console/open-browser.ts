import { spawn } from "node:child_process";

/** The command on each platform that opens a URL in the default browser. */
const openers: Readonly<Record<string, readonly [program: string, ...args: string[]]>> = {
  darwin: ["open"],
  win32: ["rundll32", "url.dll,FileProtocolHandler"],
};

/** Opens a URL in the default browser, if one is available. */
export function openBrowser(address: string): void {
  const [program, ...args] = openers[process.platform] ?? ["xdg-open"];
  const child = spawn(program, [...args, address], { stdio: "ignore", detached: true });
  // The URL has been printed, so the user can open it manually if the command is missing.
  child.on("error", () => undefined);
  child.unref();
}
