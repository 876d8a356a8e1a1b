import { once } from "node:events";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createServer } from "node:tls";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { root } from "../cli/cli-run.ts";
import { CertificateFolder } from "../cluster/certificate-folder.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";

/** A load that even a busy machine achieves. */
const LOAD = ["--rate", "20", "--concurrency", "2", "--keys", "2"];
const LIGHT = ["--time-limit", "5", ...LOAD];
const COUNTER = ["--workload", "counter", ...LIGHT];
/** Keys of the user, and of another run. */
const OTHERS = ["/app/a", "/jepsen/counter/mine", "/jepsen/counter/run000000000000-0"];

let certificates: CertificateFolder;
let plain: LocalCluster;
/** Requires client certificates and tokens. */
let secure: LocalCluster;
let rootToken: string;
/** The variables for the secure cluster, with a token that is limited to /jepsen. */
let shell: Record<string, string>;
const started: TestProcess[] = [];

beforeAll(async () => {
  certificates = await CertificateFolder.make(["n1"], ["suite"]);
  plain = await LocalCluster.start({ nodes: 1, etcd: true });
  const tls = certificates.clientTls("suite");
  secure = await LocalCluster.start({ nodes: 1, etcd: true, flags: certificates.flagsOf, tls });
  for (const cluster of [plain, secure]) {
    await using quorate = await cluster.connect();
    for (const path of OTHERS) await quorate.put(path, "");
  }
  await using nobody = await secure.connect({ session: false });
  rootToken = (await nobody.auth.enable("root")).token;
  await using admin = await secure.connect({ token: rootToken });
  const rules = [{ rights: ["read", "watch", "write", "delete"], path: "/jepsen", recursive: true }] as const;
  await admin.auth.setRole("guest", { rules });
  await admin.auth.setUser("guest", ["guest"]);
  writeFileSync(certificates.file("token"), `${(await admin.auth.createToken("guest")).secret}\n`);
  shell = {
    QUORATE_ENDPOINTS: secure.endpoints.join(),
    QUORATE_TLS_CA: certificates.file("ca.crt"),
    QUORATE_TLS_CERT: certificates.file("client-suite.crt"),
    QUORATE_TLS_KEY: certificates.file("client-suite.key"),
    QUORATE_TOKEN_FILE: certificates.file("token"),
  };
});

afterAll(async () => {
  await Promise.all(started.map((each) => each.end("SIGTERM")));
  await plain?.[Symbol.asyncDispose]();
  await secure?.[Symbol.asyncDispose]();
  certificates?.[Symbol.dispose]();
});

function jepsen(args: readonly string[], variables = {}) {
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("QUORATE_"));
  const running = new TestProcess([process.execPath, join(root, "dist/checker/main.js"), ...args], {
    env: { ...Object.fromEntries(inherited), ...variables },
  });
  started.push(running);
  const end = running.ended.then(({ code }) => ({ code, output: running.output }));
  return { child: running.child, end, output: () => running.output };
}

function run(args: readonly string[], variables = {}) {
  const out = mkdtempSync(join(plain.dir, "run-"));
  return jepsen(["run", "--out", out, ...args], variables);
}

const at = (cluster: LocalCluster) => ["--endpoints", cluster.endpoints.join()];

async function keysOf(cluster: LocalCluster) {
  await using quorate = await cluster.connect(cluster === secure ? { token: rootToken } : {});
  const paths = [];
  for await (const { path } of quorate.walk("/")) paths.push(path);
  return paths;
}

/** Runs the command that a run has printed. */
async function followAdvice(output: string, variables = {}) {
  const [, words] = /^ {2}npx quorate-jepsen (clean .*)$/m.exec(output) ?? [];
  expect(words, output).toBeDefined();
  const cleaned = await jepsen(words?.split(" ") ?? [], variables).end;
  expect(cleaned.code, cleaned.output).toBe(0);
}

/** Waits until only the keys of others are left. The session of an interrupted client has to expire first. */
async function onlyOthersRemain(cluster: LocalCluster) {
  await eventually(async () => (await keysOf(cluster)).length <= OTHERS.length, "the run's keys to be gone");
  expect(await keysOf(cluster)).toEqual(OTHERS);
}

/** A workload that writes below a path, and whose history is legal if `output` is 0. */
function workload(below: string, output = 0) {
  const file = join(mkdtempSync(join(plain.dir, "workload-")), "mine.mjs");
  writeFileSync(
    file,
    `export default {
      model: { init: () => 0, step: (state) => ({ state, output: 0 }) },
      next: ({ random, keys }) => ({ f: "put", key: random.pick(keys) }),
      perform: (quorate, { key }) => quorate.put(\`${below}/desk-\${key}/last\`, "").then(() => ${output}),
    };`,
  );
  return ["--workload", file, ...LIGHT];
}

const inOrder = { concurrent: false };

// A run takes at least five seconds, so the two clusters are used at the same time.
describe.concurrent("on the plain cluster", () => {
  test(
    "a healthy run announces its keys, removes them, and leaves those of a concurrent run",
    inOrder,
    async () => {
      const other = run([...at(plain), "--workload", "counter", "--time-limit", "3600", ...LOAD]);
      await eventually(
        async () => (await keysOf(plain)).length === OTHERS.length + 2,
        "the other run's keys",
      );
      const before = await keysOf(plain);

      const { code, output } = await run([...at(plain), ...COUNTER]).end;
      expect(code, output).toBe(0);
      expect(output).toMatch(
        /writes keys below \/jepsen with (\w+) .*use up revisions.*removed \d keys? of \1/s,
      );
      expect(output).not.toMatch(/healed|recovery|quorate-jepsen clean/);
      expect(await keysOf(plain)).toEqual(before);

      other.child.kill("SIGINT");
      const interrupted = await other.end;
      expect(interrupted.code).toBe(130);
      await followAdvice(interrupted.output);
      expect(await keysOf(plain)).toEqual(OTHERS);
    },
  );

  test(
    "the keys of a user's workload are removed outside /jepsen too, from a shell that is set up for TLS",
    inOrder,
    async () => {
      const { code, output } = await run([...at(plain), ...workload("/app")], shell).end;
      expect(code, output).toBe(0);
      expect(output).toContain("ignoring QUORATE_TLS_CA");
      expect(await keysOf(plain)).toEqual(OTHERS);
    },
  );

  test("clean rejects an ID that could match the keys of others", inOrder, async () => {
    expect((await jepsen(["clean", "run", ...at(plain)]).end).code).toBe(3);
    expect(await keysOf(plain)).toEqual(OTHERS);
  });

  test(
    "a run waits for a cluster that starts behind a proxy that ends TLS",
    inOrder,
    async ({ onTestFinished }) => {
      let isStarted = false;
      const identity = { cert: certificates.read("n1.crt"), key: certificates.read("n1.key") };
      const proxy = createServer({ ...identity, ALPNProtocols: ["h2"] }, (client) => {
        if (!isStarted) return void client.destroy();
        pipeline(client, connect(plain.node(0).clientPort, "127.0.0.1"), client, () => client.destroy());
      });
      onTestFinished(() => void proxy.close());
      await once(proxy.listen(0, "127.0.0.1"), "listening");
      const endpoints = ["--endpoints", `127.0.0.1:${proxy.address().port}`];
      const running = run([...endpoints, "--tls-ca", shell.QUORATE_TLS_CA, ...COUNTER]);
      await eventually(() => running.output().includes("cannot use"));
      isStarted = true;
      const { code, output } = await running.end;
      expect(code, output).toBe(0);
    },
  );

  test("without --endpoints, a run starts its own cluster whatever the variables say", inOrder, async () => {
    await using admin = await plain.connect({ session: false });
    const { revision } = await admin.stat("/");
    const variables = { ...shell, QUORATE_ENDPOINTS: plain.endpoints.join() };
    const { code, output } = await run([...COUNTER, "--nemesis", "none"], variables).end;
    expect(code, output).toBe(0);
    expect(output).toContain("3 nodes ready");
    expect(output).not.toMatch(/this run writes|ignoring/);
    expect((await admin.stat("/")).revision).toBe(revision);
  });
});

describe.concurrent("on the secure cluster", () => {
  test.each(["native", "etcd"])(
    "no workload of the %s API leaves a key, with the shell's TLS settings and a limited token",
    inOrder,
    async (api) => {
      const endpoints = api === "etcd" ? secure.etcdEndpoints : secure.endpoints;
      const args = ["--api", api, "--endpoints", endpoints.join(), "--workload", "all", "--keys", "1"];
      const running = run([...args, "--time-limit", "5", "--rate", "100"], shell);
      // Interrupt it, because not every workload achieves a verdict on a busy machine.
      await eventually(() => /^\d+ of 5 s|final reads/m.test(running.output()), "the load");
      running.child.kill("SIGINT");
      const { output } = await running.end;
      if (!/^removed/m.test(output)) await followAdvice(output, shell);
      await onlyOthersRemain(secure);
    },
  );

  test(
    "a violation leaves the keys, and prints a command with the TLS flags but not the token",
    inOrder,
    async () => {
      const token = readFileSync(certificates.file("token"), "utf8").trim();
      const flags = ["ca", "cert", "key"].flatMap((name) => [
        `--tls-${name}`,
        `${shell[`QUORATE_TLS_${name.toUpperCase()}`]}`,
      ]);
      const { code, output } = await run([
        ...at(secure),
        ...workload("/jepsen", 1),
        ...flags,
        `--token=${token}`,
      ]).end;
      expect(code, output).toBe(1);
      expect(output).not.toContain(token);
      expect(await keysOf(secure)).not.toEqual(OTHERS);
      await followAdvice(output, { QUORATE_TOKEN: token });
      expect(await keysOf(secure)).toEqual(OTHERS);
    },
  );

  test("a failed clean-up prints the command, and does not change the exit code", inOrder, async () => {
    await using admin = await secure.connect({ token: rootToken });
    await admin.auth.setRole("writer", {
      rules: [{ rights: ["read", "write"], path: "/jepsen", recursive: true }],
    });
    await admin.auth.setUser("writer", ["writer"]);
    const { secret } = await admin.auth.createToken("writer");
    const { code, output } = await run([...at(secure), ...workload("/jepsen")], {
      ...shell,
      QUORATE_TOKEN: secret,
    }).end;
    expect(code, output).toBe(0);
    expect(output).toContain("the clean-up failed");
    await followAdvice(output, shell);
    expect(await keysOf(secure)).toEqual(OTHERS);
  });

  test("a shell that is set up for TLS sends no token to a cluster without TLS", inOrder, async () => {
    await using open = await LocalCluster.start({ nodes: 1 });
    await using nobody = await open.connect({ session: false });
    const { token } = await nobody.auth.enable("root");
    const { code, output } = await run([...at(open), "--token", token], shell).end;
    expect(code, output).toBe(3);
    expect(output).toMatch(/ignoring QUORATE_TLS_CA.*sending no token/);
  });

  test.each([
    ["no TLS", () => run(at(secure))],
    ["no client certificate", () => run(at(secure), { QUORATE_TLS_CA: shell.QUORATE_TLS_CA })],
    ["another CA", () => run([...at(secure), "--tls-ca", "system"], shell)],
    ["another server name", () => run(at(secure), { ...shell, QUORATE_TLS_SERVER_NAME: "other" })],
    ["TLS flags for a plain cluster", () => run([...at(plain), "--tls-ca", certificates.file("ca.crt")])],
    ["no TLS for the etcd API", () => run(["--api", "etcd", "--endpoints", secure.etcdEndpoint(0)])],
  ])("a run with %s ends without waiting for the cluster", inOrder, (_, start) =>
    eventuallyPasses(async () => {
      const { code, output } = await start().end;
      expect(code, output).toBe(4);
      expect(output).not.toMatch(/this run writes|quorate-jepsen clean/);
      // A run that waits reports the problem before the wait too. So does one whose first probe was too slow.
      expect(output.match(/cannot use|does not serve/g), output).toHaveLength(1);
    }),
  );
});
