import { spawn } from "node:child_process";
import { once } from "node:events";
import { describe, expect, it, onTestFinished } from "vitest";
import { connect } from "#sdk";
import { startCluster } from "#testing";
import { eventually } from "../eventually.ts";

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
    const child = spawn(process.execPath, ["-e", program], { cwd: import.meta.dirname });
    onTestFinished(() => void child.kill("SIGKILL"));
    const output = { text: "" };
    child.stdout.on("data", (data) => {
      output.text += data;
    });
    const printed = (text) => eventually(() => output.text.includes(text), text);
    return { child, output, printed, exited: once(child, "close") };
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
    const { output, exited } = run(body, { load });
    await exited;
    expect(output.text).toBe("FENCED\n");
  });

  it.each([
    ["outside", "listen();", ""],
    ["inside", "", "listen();"],
  ])("keeps its lock if a SIGTERM handler from %s it closes the client", async (_, before, inside) => {
    const { client, run } = await setUp();
    const { child, printed, exited } = run(`
      const listen = () => process.once("SIGTERM", () => quorate.close());
      ${before}
      await quorate.withLock("/l", async (signal) => {
        ${inside}
        signal.addEventListener("abort", () => console.log("aborted"));
        console.log("entered");
        await new Promise((resolve) => process.stdin.on("end", resolve).resume());
      }).catch(() => undefined);`);
    await printed("entered");
    child.kill("SIGTERM");
    await printed("aborted");
    await expect(client.lock("/l", { timeoutMs: 1_000 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
    });
    child.stdin.end();
    expect(await exited).toEqual([0, null]);
    expect(await client.tryLock("/l")).toBeDefined();
  });

  it("does not keep a closed client's process alive, or its lock for ever, if it never ends", async () => {
    const { client, run } = await setUp();
    const body = `await new Promise((entered) => quorate.withLock("/l", () => new Promise(() => entered())));
      await quorate.close();`;
    expect(await run(body, { sessionTtlMs: 3_000 }).exited).toEqual([0, null]);
    await client.lock("/l", { timeoutMs: 60_000 });
  });
});
