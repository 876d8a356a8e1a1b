import type { Quorate } from "#sdk";

/** The SDK and the command line of one version, connected to a server of that version. */
export interface Subject {
  readonly client: Quorate;
  /** Runs the command line, and returns its exit code and stdout. */
  run(...args: string[]): Promise<{ readonly code: number; readonly stdout: string }>;
  /** Writes a temporary file, and returns its path. */
  file(name: string, text: string): string;
}

/**
 * A short program whose result must match the one recorded for the previous release. It must not depend on
 * time.
 */
type Probe = (subject: Subject) => Promise<unknown>;

/** Returns the call's error code, or "ok" if it succeeds. */
function outcome(call: () => Promise<unknown>): Promise<unknown> {
  return (async () => await call())().then(
    () => "ok",
    (error: unknown) => (error instanceof Error && "code" in error ? error.code : String(error)),
  );
}

/**
 * Probes how `runWhileLocked` ends when its callback fails. If it is retried, the callback returns
 * immediately.
 */
function afterFailingWork(fail: (client: Quorate) => Promise<unknown>): Probe {
  return async ({ client }) => {
    let runs = 0;
    const end = await outcome(() =>
      client.runWhileLocked("/job", () => (runs++ === 0 ? fail(client) : undefined)),
    );
    return { runs, end };
  };
}

/** Runs `config publish` on a file, and reports the exit code and the stored `shop` document. */
function published(name: string, text: string): Probe {
  return async ({ client, run, file }) => {
    const { code } = await run("config", "publish", `/${name}`, file(name, text));
    return { code, stored: JSON.parse((await client.get(`/${name}/shop`))?.text() ?? "null") };
  };
}

/** The probes, by name. They run in this order on one new cluster. */
export const probes: Readonly<Record<string, Probe>> = {
  "runWhileLocked, when the work throws": afterFailingWork(() => Promise.reject(new Error("own"))),
  "runWhileLocked, when the work's until times out": afterFailingWork((client) =>
    client.until("/never", (entry) => entry !== undefined, { timeoutMs: 50 }),
  ),
  "runWhileLocked, when the work uses a stale fence": afterFailingWork((client) =>
    client.put("/a", "1", { fence: { key: "/stale", token: 1 } }),
  ),
  "errors of the SDK": async ({ client }) => [
    await outcome(() => client.put("/exists", "1", { ifModRevision: 0 })),
    await outcome(() => client.put("/exists", "2", { ifModRevision: 0 })),
    await outcome(() => client.put("/leased", "1", { lease: 123_456 })),
    await outcome(() => client.put("/large", new Uint8Array(1_048_576))),
    await outcome(() => client.put("/larger", new Uint8Array(2_000_000))),
    await outcome(() => client.get("/a//b")),
    await outcome(() => client.delete("/missing")),
  ],
  "tryLock, when the lock is taken": async ({ client }) => {
    const lock = await client.lock("/taken");
    const second = await client.tryLock("/taken");
    await lock.release();
    return second === undefined;
  },
  "the events of a watch from a past revision": async ({ client }) => {
    const { revision } = await client.put("/events/a", "1");
    await client.put("/events/a", "2");
    await client.delete("/events/a");
    const events: unknown[] = [];
    for await (const event of client.watch("/events", { recursive: true, fromRevision: revision })) {
      if (events.push([event.kind, event.entry?.text(), event.revision - revision]) === 3) break;
    }
    return events;
  },
  "the first event of a watch from revision 0": async ({ client }) => {
    await client.put("/zero", "old");
    const writer = setInterval(() => client.put("/zero", "new").catch(() => undefined), 100);
    try {
      for await (const event of client.watch("/zero", { fromRevision: 0 })) return event.entry?.text();
      return undefined;
    } finally {
      clearInterval(writer);
    }
  },
  "config publish of JSON": published("plain.json", '{"shop": {"price": 9.90, "tags": ["a"]}}'),
  "config publish of JSON with a trailing comma": published("comma.json", '{"shop": {"a": 1,},}'),
  "config publish of YAML": published("plain.yaml", "shop:\n  open: no\n  urls: [http://a/b, /c/*]\n"),
  "config publish of YAML numbers": published(
    "numbers.yaml",
    "shop:\n  price: 9.90\n  mask: 0xFF\n  mode: 0644\n",
  ),
  "import of an empty file": ({ run, file }) => run("import", file("empty", "")),
  "txn of an empty file": async ({ run, file }) => (await run("txn", file("empty", ""))).code,
  "txn of a value that ends in blanks": async ({ client, run, file }) => {
    await run("txn", file("blanks", "then put /blanks text  \n"));
    return (await client.get("/blanks"))?.text();
  },
  "ls as text": async ({ client, run }) => {
    await client.put("/listed/a", "1");
    await client.put("/listed/b/c", "2");
    return [
      await run("ls", "/listed"),
      await run("ls", "/listed", "--recursive"),
      await run("get", "/listed/a"),
    ];
  },
  "ls --values as text": ({ run }) => run("ls", "/listed", "--values"),
  "role set with a star in the path": ({ run }) => run("role", "set", "starred", "--allow", "read:/a/*"),
  // Last, because it enables authentication.
  "a context with only a token, and QUORATE_ENDPOINTS": async ({ client, run }) => {
    const { token } = await client.auth.enable();
    await run("context", "set", "me", "--token", token);
    await run("context", "use", "me");
    return (await run("get", "/listed/a")).code;
  },
};
