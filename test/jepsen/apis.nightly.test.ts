import { describe, expect, test } from "vitest";
import { JepsenRun } from "./jepsen-run.ts";

describe("quorate-jepsen --api", () => {
  test("finds no mutual exclusion violation when both APIs contend for locks, with cancelled and retried calls", async () => {
    await using run = new JepsenRun(
      ...["--api", "mixed", "--workload", "lock,election", "--nemesis", "none"],
      ...["--time-limit", "15", "--rate", "80", "--keys", "2", "--concurrency", "12", "--seed", "11"],
    );
    const { code, output } = await run.end();
    expect(run.results.verdict, output).toBe("ok");
    expect(code).toBe(0);
  });

  test("finds nothing wrong when both APIs share keys and delete large subtrees, while nodes are killed", async () => {
    await using run = new JepsenRun(
      ...["--api", "mixed", "--workload", "register,list-append,watch,lease,subtree", "--nemesis", "kill"],
      ...["--time-limit", "20", "--rate", "100", "--keys", "2", "--seed", "11"],
    );
    const { code, output } = await run.end();
    expect(run.results.verdict, output).toBe("ok");
    expect(code).toBe(0);
  });
});
