import { expect, it, vi } from "vitest";
import { InvalidArgument } from "#sdk";
import { memoryTerminal } from "../../../test-support/memory-terminal.ts";
import * as clients from "../../client/client.ts";
import { runCli } from "../../program.ts";

it("reports an invalid cron pattern with the CLI command's name", async () => {
  vi.spyOn(clients, "withClient").mockRejectedValue(new InvalidArgument("everyCron: pattern: invalid"));
  const terminal = memoryTerminal();
  expect(await runCli(["cron", "/job", "often", "--", "true"], terminal)).toBe(2);
  expect(terminal.stderr()).toBe("quorate: cron: pattern: invalid\n");
});
