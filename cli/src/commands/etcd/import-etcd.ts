import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { count } from "../../output/quantity.ts";
import { bothSides, etcdOptions, onlyEtcdHasCertificates, raiseByOption } from "./etcd-options.ts";
import { directoryOf } from "./key-range.ts";

/** `quorate import etcd`: migrates a live etcd cluster. */
export const importEtcd = defineCommand({
  name: "import etcd",
  summary: "Copy a running etcd cluster, follow its changes until you cut over, and verify the copy",
  details:
    "To cut over, stop the programs that write to etcd, press Ctrl-C, wait for the comparison, and restart those programs against this cluster. When an administrator imports all keys into an empty cluster, the import preserves revisions, versions, lease IDs and remaining TTLs, copies roles and users, and lists the users that need a new password; no client may use this cluster until that import has finished. Any other import gives the keys new revisions, and new leases with the same TTL. Without --from, --endpoints refers to etcd, and the target is the cluster of your context or environment.",
  positionals: {
    path: { describe: "Import only the keys below this directory", completes: "key" },
  },
  options: {
    ...etcdOptions,
    untilCaughtUp: { type: "boolean", describe: "Compare and exit as soon as the copy has caught up" },
    force: {
      type: "boolean",
      describe: "Import into a cluster that has keys, and overwrite them",
    },
    preserve: {
      type: "boolean",
      describe:
        "Preserve revisions and lease IDs even when importing only a subtree; fail if that is not possible",
    },
    raiseBy: raiseByOption,
  },
  examples: [
    ["quorate import etcd --from http://10.0.0.1:2379 --endpoints 10.0.0.4:7400", "Migrate an etcd cluster"],
    ["quorate import etcd /app --until-caught-up", "Copy a subtree from the local etcd, then exit"],
  ],
  async run({ path: below, untilCaughtUp, force, preserve, raiseBy, ...given }, context) {
    const path = directoryOf(below);
    const raisedBy = wholeNumber("raise-by", raiseBy, 0) ?? 0;
    const { access, to } = await bothSides(given, context);
    const [{ EtcdClient }, { passwordAdvice, runImport }] = await Promise.all([
      import("./etcd-client.ts"),
      import("./etcd-import.ts"),
    ]);
    const report = await withClient(to, { session: "lasting", uploads: true }, async (client) => {
      using etcd = new EtcdClient(access, to.options.timeoutMs);
      const { terminal } = to;
      return await runImport({
        client,
        etcd,
        login: access.user,
        onlyEtcdHasCertificates: await onlyEtcdHasCertificates({ access, to }),
        terminal,
        path,
        untilCaughtUp,
        force,
        preserve,
        raisedBy,
      });
    });
    to.output.document(report, () => {
      const { keys, revision, changes, preserved, leases, roles, users, needPassword } = report;
      const followed = changes === 0 ? "" : `, after following ${count(changes, "change")}`;
      return [
        `${count(keys, "key")} verified against etcd at revision ${revision}${followed}\n`,
        preserved
          ? `revisions, versions and ${count(leases, "lease")} with their IDs and remaining TTLs are equal\n`
          : "the keys have new revisions and versions\n",
        roles + users > 0 ? `${count(roles, "role")} and ${count(users, "user")} are equal\n` : "",
        needPassword.length > 0 ? `${passwordAdvice(needPassword)}\n` : "",
      ].join("");
    });
  },
});
