import type { Catalogue, Command, CommandGroup } from "./command.ts";

type Loaders = Readonly<Record<string, () => Promise<Command | CommandGroup>>>;

/**
 * Loaders for all commands, by the help's heading and then by command or group name. Commands are loaded on
 * demand, because loading all of them takes longer than running a typical one.
 */
const sections: Readonly<Record<string, Loaders>> = {
  Keys: {
    get: async () => (await import("./commands/keys/get.ts")).get,
    put: async () => (await import("./commands/keys/put.ts")).put,
    del: async () => (await import("./commands/keys/del.ts")).del,
    edit: async () => (await import("./commands/keys/edit.ts")).edit,
    ls: async () => (await import("./commands/keys/ls.ts")).ls,
    tree: async () => (await import("./commands/keys/tree.ts")).tree,
    find: async () => (await import("./commands/keys/find.ts")).find,
    cp: async () => (await import("./commands/keys/cp.ts")).cp,
    mv: async () => (await import("./commands/keys/mv.ts")).mv,
    txn: async () => (await import("./commands/txn/txn.ts")).txn,
    stat: async () => (await import("./commands/keys/stat.ts")).stat,
  },
  "Changes and history": {
    watch: async () => (await import("./commands/watch/watch.ts")).watch,
    history: async () => (await import("./commands/history/history.ts")).history,
    audit: async () => (await import("./commands/history/audit.ts")).audit,
    diff: async () => (await import("./commands/history/diff.ts")).diff,
    rollback: async () => (await import("./commands/history/rollback.ts")).rollback,
  },
  "Locks and coordination": {
    lock: async () => (await import("./commands/lock/lock.ts")).lock,
    semaphore: async () => (await import("./commands/lock/semaphore.ts")).semaphore,
    barrier: async () => (await import("./commands/lock/barrier.ts")).barrier,
    elect: async () => (await import("./commands/lock/elect.ts")).elect,
    once: async () => (await import("./commands/lock/once.ts")).once,
    cron: async () => (await import("./commands/cron/cron.ts")).cron,
    "cron ls": async () => (await import("./commands/cron/ls.ts")).cronLs,
    "cron run": async () => (await import("./commands/cron/run.ts")).cronRun,
    who: async () => (await import("./commands/lock/who.ts")).who,
    unlock: async () => (await import("./commands/lock/unlock.ts")).unlock,
    queue: async () => (await import("./commands/queue/queue.ts")).queue,
    service: async () => (await import("./commands/service/service.ts")).service,
    config: async () => (await import("./commands/config/config.ts")).config,
    lease: async () => (await import("./commands/lease/lease.ts")).lease,
  },
  "Backup and migration": {
    backup: async () => (await import("./commands/backup/backup.ts")).backup,
    snapshot: async () => (await import("./commands/snapshot/snapshot.ts")).snapshot,
    export: async () => (await import("./commands/keys/export.ts")).exportCommand,
    import: async () => (await import("./commands/keys/import.ts")).importCommand,
    "import etcd": async () => (await import("./commands/etcd/import-etcd.ts")).importEtcd,
    mirror: async () => (await import("./commands/etcd/mirror.ts")).mirror,
  },
  Diagnosis: {
    status: async () => (await import("./commands/status.ts")).status,
    doctor: async () => (await import("./commands/doctor/doctor.ts")).doctor,
    top: async () => (await import("./commands/top/top.ts")).top,
    console: async () => (await import("./commands/console/console.ts")).consoleCommand,
    log: async () => (await import("./commands/log/log.ts")).log,
    runbook: async () => (await import("./commands/runbook/runbook.ts")).runbook,
  },
  "Running a cluster": {
    dev: async () => (await import("./commands/dev/dev.ts")).dev,
    init: async () => (await import("./commands/init/init.ts")).init,
    server: async () => (await import("./commands/server.ts")).server,
    member: async () => (await import("./commands/member/member.ts")).member,
    cluster: async () => (await import("./commands/cluster/cluster.ts")).cluster,
    quota: async () => (await import("./commands/quota.ts")).quota,
    inspect: async () => (await import("./commands/repair/inspect.ts")).inspect,
    recover: async () => (await import("./commands/repair/recover.ts")).recover,
  },
  Security: {
    credentials: async () => (await import("./commands/auth/credentials.ts")).credentials,
    role: async () => (await import("./commands/auth/role.ts")).role,
    user: async () => (await import("./commands/auth/user.ts")).user,
    token: async () => (await import("./commands/auth/token.ts")).token,
    login: async () => (await import("./commands/auth/login.ts")).login,
    auth: async () => (await import("./commands/auth/auth.ts")).auth,
    cert: async () => (await import("./commands/cert/cert.ts")).cert,
  },
  "Your shell": {
    shell: async () => (await import("./commands/shell.ts")).shell,
    context: async () => (await import("./commands/context.ts")).context,
    completion: async () => (await import("./commands/completion.ts")).completion,
    complete: async () => (await import("./commands/complete.ts")).complete,
  },
};

const loaders: Loaders = Object.fromEntries(Object.values(sections).flatMap(Object.entries));

/** The headings of the help, each with the names of its commands. */
export const headings = Object.entries(sections).map(([title, each]) => [title, Object.keys(each)] as const);

/** Loads all commands, in the order in which the help lists them. */
export function loadCatalogue(): Promise<Catalogue> {
  return Promise.all(Object.values(loaders).map((load) => load()));
}

/**
 * Loads the command with this name. If there is none, loads all commands, because the word may be an alias.
 */
export async function commandsFor(word: string | undefined): Promise<Catalogue> {
  const named = Object.entries(loaders).filter(([name]) => name.split(" ")[0] === word);
  return named.length === 0 ? loadCatalogue() : Promise.all(named.map(([, load]) => load()));
}
