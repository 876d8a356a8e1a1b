import { Server } from "node:net";
import { expect, it, vi } from "vitest";
import { freePort } from "./free-ports.ts";

it("the search for free ports also checks the etcd API ports", async () => {
  const listen = vi.spyOn(Server.prototype, "listen");
  const first = await freePort(2, true);
  for (const port of [first + 3, first + 13]) {
    expect(listen).toHaveBeenCalledWith(expect.objectContaining({ port }), expect.any(Function));
  }
});

it("the search for free ports stays below the ephemeral port range", async () => {
  for (let tried = 0; tried < 10; tried += 1) expect((await freePort(5, true)) + 43).toBeLessThan(32_768);
});
