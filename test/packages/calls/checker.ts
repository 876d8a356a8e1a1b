import { deepStrictEqual as equal, match, ok } from "node:assert";
import type * as Checker from "#checker";
import { type Context, LONG_MS } from "./context.ts";

export async function recordedHistories({ quorate, load }: Context): Promise<void> {
  const { Recorder, InputError, check, checkFile, report } = await load<typeof Checker>("quorate/checker");
  const recorder = new Recorder({ timeoutMs: LONG_MS });
  await recorder.record(
    { f: "write", key: "x", input: "1" },
    async () => void (await quorate.put("/x", "1")),
  );
  recorder.fault("none");
  await recorder.record({ f: "read", key: "x" }, async () => (await quorate.get("/x"))?.text());
  const result = check(recorder, "register");
  equal(result.verdict, "ok");
  match(report(recorder, result), /<html/);
  await recorder.save("history.jsonl");
  equal((await checkFile({ file: "history.jsonl", model: { name: "register" } })).verdict, "ok");
  equal(new InputError("").name, "InputError");
}

export async function models({ load }: Context): Promise<void> {
  const checker = await load<typeof Checker>("quorate/checker");
  const accepts = <Call>(model: Checker.Model<Call>, call: NoInfer<Call>): boolean => {
    const verdict = checker.checkLinearizability(model, [{ id: 0, call, invokedAt: 0, completedAt: 1 }]);
    ok(checker.explain(model, verdict, 1, () => "here"));
    return verdict.kind === "ok";
  };
  const key = "x";
  const verdicts: Record<Extract<keyof typeof Checker, `${string}Model${string}`>, boolean> = {
    appendModel: accepts(checker.appendModel, { f: "append", key, value: "1" }),
    bankModel: accepts(checker.bankModel([["ann", 1]]), { f: "read", key, balances: [["ann", 1]] }),
    counterModel: accepts(checker.counterModel(), { f: "read", key, value: 0 }),
    lockModel: accepts(checker.lockModel, { f: "acquire", key, token: 1 }),
    multiRegisterModel: accepts(checker.multiRegisterModel, { f: "txn", key, accesses: [] }),
    mutexModel: accepts(checker.mutexModel, { f: "acquire", key, holder: "ann" }),
    queueModel: accepts(checker.queueModel, { f: "enqueue", key, value: "1" }),
    registerModel: accepts(checker.registerModel, { f: "write", key, value: "1" }),
    registerModelFrom: accepts(checker.registerModelFrom("1"), { f: "read", key, value: "1" }),
    semaphoreModel: accepts(checker.semaphoreModel(1), { f: "acquire", key, permits: 1 }),
    setModel: accepts(checker.setModel, { f: "read", key, elements: [] }),
  };
  for (const [name, isAccepted] of Object.entries(verdicts)) ok(isAccepted, name);
}
