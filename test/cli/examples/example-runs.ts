/** Overrides for an example that cannot run as printed, or does not exit with 0. */
export interface ExampleRun {
  /** The cluster whose context the example uses, instead of the main one's. */
  readonly on?: "empty" | "moved";
  /** Commands that prepare the example. */
  readonly before?: readonly string[];
  /** A command that undoes what would disturb the other examples. */
  readonly after?: string;
  /** Commands to run concurrently with the example. */
  readonly beside?: readonly string[];
  /** Output that each of the concurrent commands must print before the example starts. */
  readonly besidePrinted?: RegExp;
  /** Replacements for names and ports of other machines. */
  readonly instead?: readonly (readonly [printed: string, here: string])[];
  /** For a long-running example: Ctrl-C is sent once the output matches this pattern. */
  readonly until?: RegExp;
  /** Exit code. Default 0. */
  readonly code?: number;
  /** Pattern that the combined stdout and stderr must match. */
  readonly prints?: RegExp;
  /** The shell to use instead of bash. */
  readonly shell?: "zsh" | "fish";
}

/** Facts about the environment that the examples run in. */
export interface Place {
  readonly endpoints: string;
  /** The endpoints of an empty cluster. */
  readonly newEndpoints: string;
  readonly history: string;
  readonly freePort: number;
  /** The data directory of a stopped node. */
  readonly stoppedDir: string;
  /** URL of a node's etcd API. */
  readonly etcdUrl: string;
  /** The endpoints of the cluster that replaces the one at `etcdUrl`. */
  readonly movedEndpoints: string;
}

/** Replaces the example's 3 a.m. schedule. */
const everySecond = "* * * * * *";
const barrier = "quorate barrier /barriers/load-test --parties 5";

/** Returns the run settings for the examples, keyed by the command line shown in the docs. */
export const exampleRuns = ({
  endpoints,
  newEndpoints,
  history,
  freePort,
  stoppedDir,
  etcdUrl,
  movedEndpoints,
}: Place): Readonly<Record<string, ExampleRun>> => ({
  "quorate del /app --recursive --dry-run": { prints: /^\/app\/config$/m },
  "quorate watch /app --recursive": { until: /\/app\/db/ },
  "quorate watch /app -r --initial -o jsonl": { until: /"\/app\/config"/ },
  "quorate watch /app/nginx.conf --initial -- ./reload.sh": { until: /reload\.sh ran/ },
  "quorate watch /app -r --from-revision 42 --history 0123456789abcdef": {
    instead: [["0123456789abcdef", history]],
    until: /\/app\/db/,
  },
  "quorate export /app --endpoints a:7400 | quorate import --recipes /app --endpoints b:7400": {
    instead: [
      ["a:7400", endpoints],
      ["b:7400", endpoints],
    ],
    prints: /imported \d+ keys/,
  },
  // Like diff(1), exits with 1 when something differs.
  "quorate diff /app/config": { code: 1, prints: /^\+/m },
  "quorate diff /app --from 42": { code: 1, prints: /^\+/m },
  "quorate auth enable": { before: ["quorate auth disable"] },
  "quorate auth disable": { after: "quorate auth enable" },
  "quorate auth can shop read /orders -r": { prints: /^yes: allowed by read,watch,write,delete:\/orders\// },
  "quorate token create shop --ttl 90d --note 'the shop in Oslo'": { prints: /^quorate_[0-9a-f]{64}$/m },
  // There is no terminal to prompt on.
  "quorate user passwd anna": { instead: [["anna", "anna < password.txt"]] },
  "export QUORATE_TOKEN=$(quorate login anna)": {
    before: ["quorate user set anna", "quorate user passwd anna --password-file password.txt"],
    instead: [["anna)", "anna < password.txt) && quorate auth whoami"]],
    prints: /anna/,
  },
  // The token belongs to another cluster.
  "quorate token rm 5a3f0c9b21d4": { code: 1, prints: /there is no token/ },
  "quorate backup restore nightly.quorate --endpoints new:7400": {
    on: "empty",
    instead: [["new:7400", newEndpoints]],
  },
  "quorate snapshot save - | (umask 077; gzip > $(date +%s).snapshot.gz)": {
    after: "gunzip -c *.snapshot.gz | quorate snapshot verify -",
  },
  "quorate snapshot restore nightly.snapshot --to /var/lib/quorate --name n1 --peer-address 10.0.0.1:7401": {
    instead: [["/var/lib/quorate", "restored"]],
  },
  "quorate barrier /barriers/load-test --parties 5 && ./load-test": {
    beside: [barrier, barrier, barrier, barrier],
    prints: /load-test ran/,
  },
  "quorate who /locks/backup": {
    beside: ["quorate lock /locks/backup -- sh -c 'echo held; sleep 60'"],
    besidePrinted: /held/,
    prints: /^holds +\S+@\S+ \(process \d+\) since \d{4}-/m,
  },
  "quorate unlock /locks/export --request --note 'disk swap at noon'": {
    beside: ["quorate lock /locks/export -- sh -c 'echo held; sleep 60'"],
    besidePrinted: /held/,
    prints: /^sent a release request to the holder with token \d+/m,
  },
  "quorate unlock /locks/import": {
    beside: ["quorate lock /locks/import -- sh -c 'echo held; sleep 60'"],
    besidePrinted: /held/,
    prints: /^removed the holder with token \d+/m,
  },
  "quorate who --filter backup": {
    beside: ["quorate lock /locks/nightly-backup -- sh -c 'echo held; sleep 60'"],
    besidePrinted: /held/,
    prints: /nightly-backup +holds .* quorate on /,
  },
  "quorate elect /leader/scheduler": {
    beside: ["quorate elect /leader/scheduler me -- sh -c 'echo leads; sleep 60'"],
    besidePrinted: /leads/,
    prints: /me/,
  },
  'quorate cron /jobs/report "0 3 * * *" -- ./report.sh': {
    instead: [["0 3 * * *", everySecond]],
    until: /report\.sh ran/,
  },
  "quorate cron run /jobs/report": {
    beside: [`quorate cron /jobs/report "${everySecond}" -- echo runs`],
    besidePrinted: /runs/,
    prints: /succeeded/,
  },
  "quorate queue consume /queues/mail -- ./send-mail.sh": { until: /send-mail\.sh ran/ },
  "quorate queue consume /queues/mail --count 1 -- ./send-mail.sh": {
    beside: ["quorate queue send /queues/mail next"],
    prints: /send-mail\.sh ran/,
  },
  "quorate service register /services/orders 10.0.0.7:8080 --check 'curl -sf localhost:8080/health'": {
    until: /^\/services\/orders\//m,
  },
  "quorate service ls /services/orders --output json": {
    beside: ["quorate service register /services/orders 10.0.0.8:8080"],
    besidePrinted: /orders/,
    prints: /10\.0\.0\.8/,
  },
  "quorate service watch /services/orders -- ./write-haproxy-config.sh": { until: /config\.sh ran/ },
  "quorate config watch /config/shop -- ./reload.sh": { until: /reload\.sh ran/ },
  // The new member is never started, and only a running one can become a voter.
  "quorate member promote n4": { code: 1, prints: /not caught up/ },
  "quorate member update n2 --peer-address 10.0.0.9:7401": { prints: /quorate init n2=\S+ --update$/m },
  "quorate member scale quorate 5": { code: 2, prints: /no member is named like quorate-0/ },
  // Expected to fail: the other examples need all voters running.
  "quorate member replace n2": { code: 1, prints: /is running/ },
  "quorate member remove n1": { instead: [["n1", "n4"]], prints: /^removed n4/m },
  "quorate context use production": { after: "quorate context use admin" },
  "quorate context remove staging": { before: ["quorate context set staging --endpoints s1"] },
  "quorate dev": { instead: [["dev", "dev --port 0 --data-dir dev-3"]], until: /^ready: /m },
  "quorate dev --nodes 1 --port 0": {
    instead: [["--nodes 1", "--nodes 1 --data-dir dev-1"]],
    until: /^ready: /m,
  },
  "quorate import etcd --from http://10.0.0.1:2379 --endpoints 10.0.0.4:7400": {
    on: "moved",
    instead: [
      ["http://10.0.0.1:2379", etcdUrl],
      ["10.0.0.4:7400", movedEndpoints],
    ],
    until: /then press Ctrl-C/,
    prints: /verified against etcd/,
  },
  "quorate import etcd /app --until-caught-up": {
    on: "moved",
    instead: [["/app", `/app --force --from ${etcdUrl}`]],
    prints: /verified against etcd/,
  },
  "quorate mirror --from http://10.0.0.1:2379 --endpoints 10.0.0.4:7400": {
    on: "moved",
    instead: [
      ["http://10.0.0.1:2379", `${etcdUrl} --force`],
      ["10.0.0.4:7400", movedEndpoints],
    ],
    until: /mirroring both ways/,
  },
  "quorate dev --etcd": {
    instead: [["--etcd", "--etcd --nodes 1 --port 0 --data-dir dev-etcd"]],
    until: /^ready: /m,
  },
  "quorate dev --memory": { instead: [["--memory", "--memory --port 0"]], until: /^ready: /m },
  "quorate server --name n1 --data-dir n1 --initial-cluster n1=127.0.0.1:7401": {
    instead: [
      ["quorate server", "QUORATE_CLIENT_LISTEN=127.0.0.1:0 QUORATE_HTTP_LISTEN=127.0.0.1:0 quorate server"],
      ["7401", String(freePort)],
    ],
    until: /leader/,
  },
  "quorate auth regain --data-dir /var/lib/quorate": {
    instead: [["/var/lib/quorate", stoppedDir]],
    prints: /root has full access:\n {2}export QUORATE_TOKEN=quorate_[0-9a-f]{64}$/m,
  },
  "quorate console": { prints: /^https:\S+$/m },
  "quorate console http://10.0.0.1:7402": { prints: /^https:\S+$/m },
  "quorate doctor": { prints: /checked 3 nodes: no problems found/ },
  "quorate doctor /var/lib/quorate": {
    instead: [["/var/lib/quorate", stoppedDir]],
    prints: /checked 1 node: no problems found/,
  },
  "quorate inspect /var/lib/quorate": {
    instead: [["/var/lib/quorate", stoppedDir]],
    prints: /^A node can start on it\.$/m,
  },
  // There is no terminal to prompt on.
  "quorate recover --from /var/lib/quorate --to /var/lib/quorate-new --name n1 --peer-address 10.0.0.1:7401":
    {
      instead: [
        ["/var/lib/quorate", stoppedDir],
        ["/var/lib/quorate-new", "new"],
      ],
      code: 2,
      prints: /will be LOST[\s\S]*add --yes/,
    },
  'eval "$(quorate completion zsh)"': {
    shell: "zsh",
    instead: [["eval", "autoload compinit; compinit -u; eval"]],
  },
  "quorate completion fish | source": { shell: "fish" },
});
