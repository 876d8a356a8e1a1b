import { describe, expect, it, onTestFinished } from "vitest";
import { connect } from "#sdk";
import { startCluster } from "#testing";
import { TestProcess } from "../test-process.ts";

async function setUp() {
  const cluster = await startCluster();
  const client = await connect(cluster.endpoints, { requestTimeoutMs: 60_000 });
  onTestFinished(async () => {
    await client.close();
    await cluster.close();
  });
  /** Runs an application, in which `quorate` is a client. */
  const run = (body, { load = 'await import("quorate")', sessionTtlMs = 60_000 } = {}) => {
    const program = `(async () => {
      const options = { sessionTtlMs: ${sessionTtlMs}, connectTimeoutMs: 60_000, requestTimeoutMs: 60_000 };
      const quorate = await (${load}).connect(${JSON.stringify(cluster.endpoints)}, options);
      ${body}
    })()`;
    const application = new TestProcess([process.execPath, "-e", program], {
      cwd: import.meta.dirname,
      stdin: "pipe",
    });
    onTestFinished(() => application.kill());
    return application;
  };
  return { client, run };
}

describe("a function under a lock", () => {
  it.each(['await import("quorate")', 'require("quorate")'])("fences its writes with %s", async (load) => {
    const { run } = await setUp();
    const body = `await quorate.withLock("/l", async (_, lock) => {
      await quorate.delete(lock.path);
      await quorate.put("/data", "late").catch(({ code }) => console.log(code));
    }).catch(() => quorate.close());`;
    expect((await run(body, { load }).end()).stdout).toBe("FENCED\n");
  });

  it.each([
    ["outside", "listen();", ""],
    ["inside", "", "listen();"],
  ])("keeps its lock if a SIGTERM handler from %s it closes the client", async (_, before, inside) => {
    const { client, run } = await setUp();
    const application = run(`
      const listen = () => process.once("SIGTERM", () => quorate.close());
      ${before}
      await quorate.withLock("/l", async (signal) => {
        ${inside}
        signal.addEventListener("abort", () => console.log("aborted"));
        console.log("entered");
        await new Promise((resolve) => process.stdin.on("end", resolve).resume());
      }).catch(() => undefined);`);
    await application.prints(/entered/);
    application.signal("SIGTERM");
    await application.prints(/aborted/);
    await expect(client.lock("/l", { timeoutMs: 1_000 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
    });
    application.child.stdin.end();
    expect(await application.ended).toEqual({ code: 0, signal: null });
    expect(await client.tryLock("/l")).toBeDefined();
  });

  it("does not keep a closed client's process alive, or its lock for ever, if it never ends", async () => {
    const { client, run } = await setUp();
    const body = `await new Promise((entered) => quorate.withLock("/l", () => new Promise(() => entered())));
      await quorate.close();`;
    expect(await run(body, { sessionTtlMs: 3_000 }).ended).toEqual({ code: 0, signal: null });
    await client.lock("/l", { timeoutMs: 60_000 });
  });
});
