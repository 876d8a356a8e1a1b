import { wholeNumber } from "../../arguments/whole-number.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { count } from "../../output/quantity.js";
import { bothSides, etcdOptions, raiseByOption } from "./etcd-options.js";
import { directoryOf } from "./key-range.js";

/** `quorate import etcd`: moves a live cluster of etcd. */
export const importEtcd = defineCommand({
  name: "import etcd",
  summary: "Copy a live etcd, follow its changes until you cut over, and compare",
  details:
    "To cut over, stop the programs that write to etcd, press Ctrl-C, wait for the comparison, and start them on this cluster. Into an empty cluster, an administrator's import without a path preserves revisions, versions, lease ids and remaining TTLs, copies roles and users, and lists the users that need a new password. Keep clients away from this cluster until the import has ended. Otherwise it writes keys as new, on leases of the same TTL. Without --from, --endpoints names etcd's nodes, and this cluster is your usual one.",
  positionals: {
    path: { describe: "Only the keys below it", completes: "key" },
  },
  options: {
    ...etcdOptions,
    untilCaughtUp: { type: "boolean", describe: "End as soon as everything is here" },
    force: {
      type: "boolean",
      describe: "Also write over keys that are here",
    },
    preserve: {
      type: "boolean",
      describe: "Preserve revisions and lease ids also below a path, and fail if that is not possible",
    },
    raiseBy: raiseByOption,
  },
  examples: [
    ["quorate import etcd --from http://10.0.0.1:2379 --endpoints 10.0.0.4:7400", "Move a cluster of etcd"],
    ["quorate import etcd /app --until-caught-up", "Copy a subtree of the etcd on this machine, once"],
  ],
  async run({ path: below, untilCaughtUp, force, preserve, raiseBy, ...given }, context) {
    const path = directoryOf(below);
    const raisedBy = wholeNumber("raise-by", raiseBy, 0) ?? 0;
    const { access, to } = await bothSides(given, context);
    const [{ EtcdClient }, { passwordAdvice, runImport }] = await Promise.all([
      import("./etcd-client.js"),
      import("./etcd-import.js"),
    ]);
    const report = await withClient(to, { session: "lasting" }, async (client) => {
      using etcd = new EtcdClient(access, to.options.timeoutMs);
      const { terminal } = to;
      return await runImport({
        client,
        etcd,
        login: access.user,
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
        `${count(keys, "key")} here as in etcd at revision ${revision}${followed}\n`,
        preserved
          ? `revisions, versions and ${count(leases, "lease")} with their ids and remaining TTLs are equal\n`
          : "the keys have new revisions and versions\n",
        roles + users > 0 ? `${count(roles, "role")} and ${count(users, "user")} are equal\n` : "",
        needPassword.length > 0 ? `${passwordAdvice(needPassword)}\n` : "",
      ].join("");
    });
  },
});
