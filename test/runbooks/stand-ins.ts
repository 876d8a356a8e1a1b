import { writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Writes scripts that stand in for the system's programs. The machine with the address `….N` is the folder
 * nN in `machines`, which is also its home directory. `services` is the URL that handles systemd's commands.
 */
export function installStandIns(bin: string, machines: string, services: string): void {
  const systemdStandIn = (name: string): string =>
    `exec curl -s --fail-with-body --data-binary "${name} $*" "${services}/$MACHINE"`;
  const scripts = {
    systemctl: systemdStandIn("systemctl"),
    journalctl: systemdStandIn("journalctl"),
    "systemd-sysusers": "",
    // The nodes run as the user of the tests.
    chown: `[[ " $* " == *" quorate: "* ]] || PATH=\${PATH#*:} exec chown "$@"`,
    scp: `for word; do
  [[ $word =~ ^(root@)?[0-9.]+\\.([0-9]+):(.*)$ ]] && word="${machines}/n\${BASH_REMATCH[2]}/\${BASH_REMATCH[3]}"
  words+=("$word")
done
exec cp "\${words[@]}"`,
    // The command's paths already lead to the calling machine's folder. A real sync would wait for all disks.
    ssh: `there="${machines}/n\${1##*.}"
cd "$there" && { [[ $2 == sync ]] || exec bash -c "\${2//"${machines}/$MACHINE"/$there}"; }`,
  };
  for (const [name, script] of Object.entries(scripts)) {
    writeFileSync(join(bin, name), `#!/bin/bash\n${script}\n`, { mode: 0o755 });
  }
}
