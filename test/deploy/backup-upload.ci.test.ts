import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { root } from "../cli/cli-run.ts";
import { InitCluster } from "../cluster/init-cluster.ts";
import { isInstalled } from "../etcd/ecosystem/programs.ts";
import { eventually } from "../eventually.ts";
import { Page } from "../runbooks/page.ts";
import { found } from "./kubernetes-objects.ts";
import { ObjectStore } from "./object-store.ts";
import { deployed } from "./program.ts";
import { renderChart } from "./rendering.ts";
import { UploadSite } from "./upload-site.ts";

const page = new Page("backup", "docs");
const textOf = (...path: string[]) => readFileSync(join(...path), "utf8");
const hasTools = isInstalled("rclone") && isInstalled("minio");
let store: ObjectStore;
let cluster: InitCluster;
let backup: Buffer;

beforeAll(async () => {
  if (!hasTools) return;
  store = await ObjectStore.start();
  cluster = await InitCluster.serving();
  expect(await cluster.admin("put", "/kept", "value")).toMatchObject({ code: 0 });
  expect(await cluster.admin("backup", "create", cluster.path("backup"))).toMatchObject({ code: 0 });
  backup = readFileSync(cluster.path("backup"));
});
afterAll(() => Promise.all([store?.[Symbol.asyncDispose](), cluster?.[Symbol.asyncDispose]()]));

async function succeeds(ending) {
  const { succeeded, output } = await ending;
  expect(succeeded, output).toBe(true);
  return output;
}

/** The names in the bucket, oldest first, from the manual's command. */
async function uploaded(site: UploadSite): Promise<string[]> {
  const [list] = page.commands("Restoring from the bucket");
  return (await succeeds(site.type(list.line))).match(/\S+$/gm) ?? [];
}

/** Downloads a backup as the manual says, and restores it into a new cluster with `restore`. */
async function expectRestorable(site: UploadSite, file: string, restore: string): Promise<void> {
  const [, download] = page.commands("Restoring from the bucket");
  await succeeds(site.type(download.line.replaceAll("FILE", file)));
  expect(statSync(site.path(file)).mode & 0o077).toBe(0);
  await using restored = await InitCluster.serving();
  await succeeds(site.type(restore, restored.env));
  expect((await restored.admin("get", "/kept")).stdout.trim()).toBe("value");
}

function spoilSecret(file: string): void {
  writeFileSync(file, textOf(file).replace(store.secret, "mistyped"));
}

describe("the systemd unit", () => {
  const UNIT = "quorate-upload.service";
  const BACKUPS = "var/lib/quorate/backups";

  async function installed(skip): Promise<UploadSite> {
    if (!hasTools) skip("rclone or minio is not installed");
    const site = new UploadSite(store);
    for (const unit of [UNIT, "quorate-upload.timer"])
      copyFileSync(deployed(`systemd/${unit}`), site.path(unit));
    for (const { machine, line } of page.commands("Uploading under systemd"))
      if (machine === "n1") await succeeds(site.type(line));
    return site;
  }

  /** Writes a scheduled backup of that age, and returns its name. */
  function addBackup(site: UploadSite, ageHours: number, content = backup): string {
    const time = new Date(Date.now() - ageHours * 3_600_000);
    const name = `quorate-0123456789abcdef-${time.toISOString().replace(/[-:]|\.\d+/g, "")}.quorate`;
    mkdirSync(site.path(BACKUPS), { recursive: true });
    writeFileSync(site.path(BACKUPS, name), content);
    utimesSync(site.path(BACKUPS, name), time, time);
    return name;
  }

  /** Puts a file into the bucket, which then has the current time. */
  async function addToBucket(site: UploadSite, name: string, content: Buffer): Promise<void> {
    writeFileSync(site.path("content"), content);
    await succeeds(site.type(`rclone --config rclone.conf copyto content backups:${name}`));
  }

  const noBackup = { succeeded: false, output: expect.stringContaining("no recent backup") };

  it("uploads a node's scheduled backup, which the runbook restores", async ({ skip }) => {
    using site = await installed(skip);
    mkdirSync(site.path(BACKUPS), { recursive: true });
    await cluster.stop();
    cluster.start("n1", ["--backup-dir", site.path(BACKUPS)]);
    await eventually(
      () => readdirSync(site.path(BACKUPS)).some((name) => name.endsWith(".quorate")),
      "a backup",
    );
    await succeeds(site.runUnit(UNIT));
    const [file] = await uploaded(site);
    const [restore] = new Page("restore-backup").commands("Restore");
    await expectRestorable(site, file, restore.line.replace("/mnt/backup.quorate", file));
  });

  it("skips unfinished and expired backups, and deletes nothing in the bucket", async ({ skip }) => {
    using site = await installed(skip);
    const first = addBackup(site, 6);
    addBackup(site, 8 * 24);
    writeFileSync(site.path(BACKUPS, "0123456789abcdef-n1.part"), backup);
    await succeeds(site.runUnit(UNIT));
    rmSync(site.path(BACKUPS, first));
    const second = addBackup(site, 0);
    await succeeds(site.runUnit(UNIT));
    // A node that has never been the leader has no such directory.
    rmSync(site.path(BACKUPS), { recursive: true });
    await succeeds(site.runUnit(UNIT));
    expect(await uploaded(site)).toEqual([first, second]);
  });

  it("takes neither a folder, an old backup's new copy, nor a part for a recent backup", async ({ skip }) => {
    using site = await installed(skip);
    const [old, recent] = [addBackup(site, 30 * 24), addBackup(site, 0)];
    rmSync(site.path(BACKUPS), { recursive: true });
    await addToBucket(site, `before-upgrade/${old}`, backup);
    await addToBucket(site, old, backup);
    await addToBucket(site, recent, backup.subarray(0, -1));
    expect(await site.runUnit(UNIT)).toEqual(noBackup);
    // The part may be another node's upload in progress.
    addBackup(site, 6);
    await succeeds(site.runUnit(UNIT));
  });

  it("completes an upload that was interrupted", async ({ skip }) => {
    using site = await installed(skip);
    const name = addBackup(site, 0);
    await addToBucket(site, name, backup.subarray(0, 10));
    await succeeds(site.runUnit(UNIT));
    await succeeds(site.type(`rclone --config rclone.conf cat backups:${name} | cmp - ${BACKUPS}/${name}`));
  });

  it("does not overwrite an uploaded backup with a file that was damaged since", async ({ skip }) => {
    using site = await installed(skip);
    const name = addBackup(site, 24);
    addBackup(site, 0);
    await succeeds(site.runUnit(UNIT));
    writeFileSync(site.path(BACKUPS, name), "");
    await succeeds(site.runUnit(UNIT));
    await succeeds(site.type(`rclone --config rclone.conf cat backups:${name} | quorate backup verify -`));
  });

  it("fails if the bucket has no recent backup, or rejects the upload", async ({ skip }) => {
    using site = await installed(skip);
    addBackup(site, 14);
    expect(await site.runUnit(UNIT)).toEqual(noBackup);
    addBackup(site, 0);
    spoilSecret(site.path("etc/quorate/rclone.conf"));
    expect(await site.runUnit(UNIT)).toEqual({ succeeded: false, output: expect.stringContaining("403") });
  });
});

describe("the chart's job", () => {
  /** Renders the chart with the manual's flags, and runs the job's pod against `cluster`. */
  function runJob(site: UploadSite, skip, token = textOf(cluster.path("admin", "root-token")).trim()) {
    const manual = textOf(root, "docs/backup.md");
    const [, secret, file] = /kubectl create secret generic (\S+) --from-file (\S+)/.exec(manual);
    const flags = /helm upgrade .* (--set .*)/.exec(manual)[1].split(" ");
    const values = { auth: { existingSecret: "root" }, tls: { clientSecret: "client", peerSecret: "peer" } };
    const { metadata, spec } = found(renderChart(values, skip, flags), "CronJob");
    expect(manual).toContain(`--from cronjob/${metadata.name}\n`);
    const secrets = {
      [secret]: { [file]: textOf(site.path(file)) },
      root: { token },
      client: {
        "ca.crt": textOf(cluster.path("admin", "ca.crt")),
        "tls.crt": textOf(cluster.path("n1", "client-cert.pem")),
        "tls.key": textOf(cluster.path("n1", "client-key.pem")),
      },
    };
    const overrides = { QUORATE_ENDPOINTS: cluster.address("n1", "client") };
    return site.runPod(spec.jobTemplate.spec.template.spec, secrets, overrides);
  }

  it("uploads a backup beside the earlier ones, which the manual restores", async ({ skip }) => {
    if (!hasTools) skip("rclone or minio is not installed");
    using site = new UploadSite(store);
    await succeeds(site.type("echo | rclone --config rclone.conf rcat backups:earlier.quorate"));
    await succeeds(runJob(site, skip));
    const files = await uploaded(site);
    expect(files).toEqual(["earlier.quorate", expect.stringMatching(/^quorate-\d{8}T\d{6}Z\.quorate$/)]);
    const [, restore] = /-- (sh -c 'cat [^']+' <)nightly/.exec(textOf(root, "docs/kubernetes.md"));
    await expectRestorable(site, files[1], restore + files[1]);
  });

  it("fails if the backup or the upload fails", async ({ skip }) => {
    if (!hasTools) skip("rclone or minio is not installed");
    using site = new UploadSite(store);
    expect(await runJob(site, skip, "revoked")).toEqual({
      succeeded: false,
      output: expect.stringContaining("token"),
    });
    expect(await uploaded(site)).toEqual([]);
    spoilSecret(site.path("rclone.conf"));
    expect(await runJob(site, skip)).toEqual({ succeeded: false, output: expect.stringContaining("403") });
  });
});
