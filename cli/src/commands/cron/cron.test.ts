import { InvalidArgument } from "@quorate/sdk";
import { expect, it, vi } from "vitest";
import { memoryTerminal } from "../../../test-support/memory-terminal.js";
import * as clients from "../../client/client.js";
import { runCli } from "../../program.js";

it("reports an invalid cron pattern with the CLI command's name", async () => {
  vi.spyOn(clients, "withClient").mockRejectedValue(new InvalidArgument("everyCron: pattern: invalid"));
  const terminal = memoryTerminal();
  expect(await runCli(["cron", "/job", "often", "--", "true"], terminal)).toBe(2);
  expect(terminal.stderr()).toBe("quorate: cron: pattern: invalid\n");
});
