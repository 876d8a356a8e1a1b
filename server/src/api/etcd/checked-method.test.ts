import { expect, it, vi } from "vitest";
import { Watch } from "#proto/etcd";
import { nobody } from "../../operations/auth/callers.ts";
import { stream } from "../../operations/calls.ts";
import { unlimited } from "../../operations/limits/limiters.ts";
import { RequestClient } from "../../operations/origin.ts";
import { checked, type StreamMonitor } from "./checked-method.ts";
import { etcdError } from "./errors.ts";
import { streaming } from "./method.ts";

const client = new RequestClient({ user: "" }, "127.0.0.1:1", unlimited);
const error = etcdError("requestTooLarge");
const [valid, invalid] = [{ $typeName: "valid" }, { $typeName: "invalid" }];

it.each(["request", "monitor", "client"] as const)(
  "a stream that a %s ends stops every monitor, and delivers nothing more",
  (cause) => {
    const handler = { request: vi.fn(), finished: vi.fn(), closed: vi.fn() };
    const calls = { write: vi.fn(), pause: vi.fn(), resume: vi.fn(), end: vi.fn() };
    const stop = vi.fn();
    const monitor = vi.fn<StreamMonitor>(() => stop);
    const check = (request: object): void => {
      if (request === invalid) throw error;
    };
    const watch = streaming(Watch.method.watch, stream, () => handler);
    const method = checked(watch, check, [monitor, monitor]);
    if (!("open" in method)) throw new Error("the method does not stream");
    const opened = method.open({ client, caller: nobody, ...calls });
    opened.request(valid);

    if (cause === "request") opened.request(invalid);
    else if (cause === "monitor") monitor.mock.lastCall?.[1](error);
    else opened.closed();
    opened.request(valid);
    opened.request(invalid);
    opened.finished();

    expect(calls.end.mock.calls).toEqual(cause === "client" ? [] : [[error]]);
    expect(stop).toHaveBeenCalledTimes(2);
    expect(handler.request.mock.calls).toEqual([[valid]]);
    expect(handler.finished).not.toHaveBeenCalled();
    expect(handler.closed).toHaveBeenCalledOnce();
  },
);
