import type { Catalogue, Command, CommandGroup } from "./command.js";

type Loaders = Readonly<Record<string, () => Promise<Command | CommandGroup>>>;

/**
 * Loaders for all commands, by the help's heading and then by command or group name. Commands are loaded on
 * demand, because loading all of them takes longer than running a typical one.
 */
const sections: Readonly<Record<string, Loaders>> = {
  Keys: {
    get: async () => (await import("./commands/keys/get.js")).get,
    put: async () => (await import("./commands/keys/put.js")).put,
    del: async () => (await import("./commands/keys/del.js")).del,
    edit: async () => (await import("./commands/keys/edit.js")).edit,
    ls: async () => (await import("./commands/keys/ls.js")).ls,
    tree: async () => (await import("./commands/keys/tree.js")).tree,
    find: async () => (await import("./commands/keys/find.js")).find,
    cp: async () => (await import("./commands/keys/cp.js")).cp,
    mv: async () => (await import("./commands/keys/mv.js")).mv,
    txn: async () => (await import("./commands/txn/txn.js")).txn,
    stat: async () => (await import("./commands/keys/stat.js")).stat,
  },
  "Changes and history": {
    watch: async () => (await import("./commands/watch/watch.js")).watch,
    history: async () => (await import("./commands/history/history.js")).history,
    audit: async () => (await import("./commands/history/audit.js")).audit,
    diff: async () => (await import("./commands/history/diff.js")).diff,
    rollback: async () => (await import("./commands/history/rollback.js")).rollback,
  },
  "Locks and coordination": {
    lock: async () => (await import("./commands/lock/lock.js")).lock,
    semaphore: async () => (await import("./commands/lock/semaphore.js")).semaphore,
    barrier: async () => (await import("./commands/lock/barrier.js")).barrier,
    elect: async () => (await import("./commands/lock/elect.js")).elect,
    once: async () => (await import("./commands/lock/once.js")).once,
    cron: async () => (await import("./commands/cron/cron.js")).cron,
    "cron ls": async () => (await import("./commands/cron/ls.js")).cronLs,
    "cron run": async () => (await import("./commands/cron/run.js")).cronRun,
    who: async () => (await import("./commands/lock/who.js")).who,
    unlock: async () => (await import("./commands/lock/unlock.js")).unlock,
    queue: async () => (await import("./commands/queue/queue.js")).queue,
    service: async () => (await import("./commands/service/service.js")).service,
    config: async () => (await import("./commands/config/config.js")).config,
    lease: async () => (await import("./commands/lease/lease.js")).lease,
  },
  "Backup and migration": {
    backup: async () => (await import("./commands/backup/backup.js")).backup,
    snapshot: async () => (await import("./commands/snapshot/snapshot.js")).snapshot,
    export: async () => (await import("./commands/keys/export.js")).exportCommand,
    import: async () => (await import("./commands/keys/import.js")).importCommand,
    "import etcd": async () => (await import("./commands/etcd/import-etcd.js")).importEtcd,
    mirror: async () => (await import("./commands/etcd/mirror.js")).mirror,
  },
  Diagnosis: {
    status: async () => (await import("./commands/status.js")).status,
    doctor: async () => (await import("./commands/doctor/doctor.js")).doctor,
    top: async () => (await import("./commands/top/top.js")).top,
    console: async () => (await import("./commands/console/console.js")).consoleCommand,
    log: async () => (await import("./commands/log/log.js")).log,
    runbook: async () => (await import("./commands/runbook/runbook.js")).runbook,
  },
  "Running a cluster": {
    dev: async () => (await import("./commands/dev/dev.js")).dev,
    init: async () => (await import("./commands/init/init.js")).init,
    server: async () => (await import("./commands/server.js")).server,
    member: async () => (await import("./commands/member/member.js")).member,
    cluster: async () => (await import("./commands/cluster/cluster.js")).cluster,
    quota: async () => (await import("./commands/quota.js")).quota,
    inspect: async () => (await import("./commands/repair/inspect.js")).inspect,
    recover: async () => (await import("./commands/repair/recover.js")).recover,
  },
  Security: {
    credentials: async () => (await import("./commands/auth/credentials.js")).credentials,
    role: async () => (await import("./commands/auth/role.js")).role,
    user: async () => (await import("./commands/auth/user.js")).user,
    token: async () => (await import("./commands/auth/token.js")).token,
    login: async () => (await import("./commands/auth/login.js")).login,
    auth: async () => (await import("./commands/auth/auth.js")).auth,
    cert: async () => (await import("./commands/cert/cert.js")).cert,
  },
  "Your shell": {
    shell: async () => (await import("./commands/shell.js")).shell,
    context: async () => (await import("./commands/context.js")).context,
    completion: async () => (await import("./commands/completion.js")).completion,
    complete: async () => (await import("./commands/complete.js")).complete,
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
