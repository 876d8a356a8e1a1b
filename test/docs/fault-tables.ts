/** What the clients of each workload do, and what must hold. */
export const workloadRows: Readonly<Record<string, readonly [clients: string, holds: string]>> = {
  register: ["read, also at each node in turn; write; compare and swap", "linearizable"],
  append: ["read a string, and append to it if its revision is unchanged", "linearizable"],
  "list-append": ["transactions that read some lists and append to others", "strictly serializable"],
  set: ["add elements, list them in pages as of one revision", "no element is lost or reappears"],
  counter: [
    "puts, counted by the key's version; some are sent twice, and some time out and have their outcome queried",
    "each is applied once, and the reported outcome is correct",
  ],
  order: [
    "bursts of up to 3,000 writes that are not awaited, some with a timeout of 1 ms",
    "no write of a session takes effect after a later one",
  ],
  lock: [
    "acquire, write under the token or an older one, confirm the lease, release",
    "tokens grow; only the owner's writes are accepted; an owner with a live lease keeps the lock",
  ],
  semaphore: [
    "acquire one of two permits, write under its token, release",
    "tokens grow; never more writers than permits",
  ],
  election: ["campaign, write under the token, confirm the lease, resign", "as for `lock`"],
  partition: [
    "join workers that share one partition, write under its token, leave",
    "tokens grow; only its owner's writes are accepted",
  ],
  queue: [
    "sequential puts, and transactions that take the first key",
    "FIFO order, and each element is taken once",
  ],
  lease: [
    "puts on short leases, renewals, reads until the lease may end",
    "no key is deleted before its lease can have expired",
  ],
  bank: ["transfer between accounts, list all balances", "linearizable, so every list has the same sum"],
  config: [
    "publish two documents together, open the configuration",
    "linearizable, never one without the other",
  ],
  watch: [
    "puts, and watches that replay a key's changes and then follow it live",
    "every change comes once, in order",
  ],
  subtree: [
    "fill subtrees with 2,400 keys, delete each in one transaction, list, poll and watch them",
    "linearizable; no read or watch sees part of a delete, although servers apply it in steps",
  ],
  rights: ["attempt operations without permission, with `--secure`", "every node rejects all of them"],
  guests: [
    "grant and revoke permissions while they are in use, with `--secure`",
    "no operation succeeds after the revocation",
  ],
};

/** What each group of related nemeses does. */
export const nemesisRows: readonly (readonly [names: readonly string[], effect: string])[] = [
  [
    ["kill", "pause"],
    "the leader, a minority, a majority or all nodes are killed and restarted, or paused and resumed",
  ],
  [
    [
      "partition",
      "partition-leader",
      "partition-majority",
      "partition-one-way",
      "partition-bridge",
      "partition-ring",
    ],
    "the network is split; `partition-leader` cuts off the leader with its clients. `partition` chooses among all but `partition-ring`, which runs only if you name it",
  ],
  [
    ["blackout"],
    "a minority, usually with the leader, goes silent towards everybody or towards its clients; no connection is reset. Compare the summary's longest waits with the [promised recovery time](../guarantees.md#recovery-time)",
  ],
  [["connection"], "only one of the two connections between a pair of nodes fails"],
  [["drop"], "connections are reset, or nodes cut off from clients"],
  [
    ["slow-network"],
    "the traffic of some nodes is delayed by up to 300 ms, sometimes including their clients' traffic",
  ],
  [["transfer"], "the leadership is handed to another node"],
  [["membership"], "a voter is added, may become the leader, and is removed"],
  [["rolling-restart"], "nodes are stopped and started one after the other, as for an upgrade"],
  [
    ["slow-disk", "full-disk", "failing-disk"],
    "syncs take 300 ms longer; writes fail for lack of space; syncs fail. Only if `strace` is installed",
  ],
  [["power-loss"], "servers stop instantly and lose all or some sectors of their unsynced log data"],
  [
    ["bit-rot"],
    "the logs of a minority get a flipped bit or are truncated; these nodes must not start until the log is restored",
  ],
  [["clock"], "wall clocks jump by up to a year, or run slow or fast. Only if `libfaketime` is installed"],
  [["certificates"], "new certificates for running nodes, with `--secure`"],
  [["corruption"], "bits are flipped in the traffic of nodes and clients, with `--secure`"],
  [
    ["client-kill", "client-pause"],
    "half of the clients, in separate processes, are killed or paused, and continue as if they still held their locks. Also with `--endpoints`",
  ],
];
