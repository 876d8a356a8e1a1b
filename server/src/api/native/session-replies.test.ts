import { expect, it, vi } from "vitest";
import { eventuallyPasses } from "../../../../test/eventually.ts";
import { bounds } from "../../bounds.ts";
import { RequestError } from "../../operations/errors.ts";
import { UnsentBytes } from "../../operations/limits/unsent-bytes.ts";
import { SessionReplies } from "./session-replies.ts";

it("reads queued behind a slow client run over several event-loop iterations, even if their responses are short", async () => {
  const sent: (() => void)[] = [];
  const stream = {
    write: (_reply: unknown, written: () => void) => sent.push(written) > 0,
    pause: () => undefined,
    resume: () => undefined,
  };
  const replies = new SessionReplies(stream, { historyId: "h" }, new UnsentBytes(), () => undefined);
  const long = new RequestError("INTERNAL", "x".repeat(1_024));
  for (let sequence = 1n; sequence <= bounds.streamUnsentBytesMax / 1_024; sequence += 1n) {
    replies.reply(sequence, long);
  }
  replies.flush();

  let nowMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  let made = 0;
  for (let read = 0; read < 6; read += 1) {
    replies.whenWritable(() => {
      made += 1;
      nowMs += bounds.readsTurnMs / 2;
    });
  }
  expect(made).toBe(0);
  for (const written of sent) written();
  expect(made).toBe(2);
  await eventuallyPasses(() => expect(made).toBe(6));
});
