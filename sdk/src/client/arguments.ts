import { argument, call, options } from "../arguments/call.ts";
import { fieldsOf, optionsOf } from "../arguments/option-reader.ts";
import { callOptions, key, path, queueKey, value, work } from "../arguments/parameters.ts";
import {
  duration,
  flag,
  historyId,
  nonEmptyText,
  oneOf,
  optional,
  positiveNumber,
  type Reader,
  sessionProof,
  syncCallable,
  textValue,
  upTo,
} from "../arguments/readers.ts";
import { bounds } from "../bounds.ts";
import { raiseRevisionOptions } from "../cluster/arguments.ts";
import type { AuditOptions } from "../cluster/audit-page.ts";
import type { LogLevel } from "../cluster/cluster.ts";
import { importBatch } from "../cluster/import-batch.ts";
import type { SurveyOptions } from "../cluster/surveyed-member.ts";
import type { MutationId } from "../errors/quorate-error.ts";
import {
  deleteOptions,
  fence,
  getOptions,
  historyOptions,
  listOptions,
  mutationOptions,
  putOptions,
  walkOptions,
} from "../kv/option-readers.ts";
import { txnCall } from "../kv/txn-reader.ts";
import { leaseId, leaseStatusOptions, savedLease, saveLeasesOptions } from "../lease/arguments.ts";
import { parties } from "../recipes/barriers/arguments.ts";
import type { Condition } from "../recipes/barriers/until.ts";
import { cacheOptions } from "../recipes/cache/arguments.ts";
import { configOptions } from "../recipes/config/arguments.ts";
import { schemas } from "../recipes/config/schema-reader.ts";
import { discoverOptions, registerOptions } from "../recipes/discovery/arguments.ts";
import { observeOptions } from "../recipes/election/arguments.ts";
import { detachedLock, detachedLockId, distinctKeys, keyOrKeys } from "../recipes/locks/arguments.ts";
import {
  acquireOptions,
  campaignOptions,
  detachedLockOptions,
  lockOptions,
  releaseRequestOptions,
  runLockedOptions,
  runOptions,
} from "../recipes/ownership/arguments.ts";
import { partitionsOptions } from "../recipes/partitions/arguments.ts";
import { queueOptions } from "../recipes/queues/arguments.ts";
import { cronOptions, cronPattern } from "../recipes/schedule/arguments.ts";
import { idOptions } from "../recipes/stm/arguments.ts";
import { listNamesOptions } from "../space/arguments.ts";
import { watchOptions } from "../watch/arguments.ts";
import { connectOptions, endpoints, oneEndpoint } from "./connect-readers.ts";

const member = argument("member", nonEmptyText);
const peerAddress = argument("peerAddress", nonEmptyText);

const logLevel: Reader<LogLevel> = oneOf("trace", "debug", "info", "warn", "error", "fatal", "silent");

const surveyOptions = optionsOf<SurveyOptions>({ ...callOptions.readers, detailed: flag });

const auditOptions = optionsOf<AuditOptions>({
  ...callOptions.readers,
  recursive: flag,
  endpoint: oneEndpoint,
  cursor: nonEmptyText,
});

const mutationId = fieldsOf<MutationId>({
  sessionId: positiveNumber,
  sequence: positiveNumber,
  history: optional(historyId),
  proof: optional(sessionProof),
});

/** The arguments of `connect`. */
export const connectCall = call("connect", argument("endpoints", endpoints), options(connectOptions));

/** Argument validators for the client's methods, by name. */
export const clientCalls = {
  get: call("get", path, options(getOptions)),
  list: call("list", path, options(listOptions)),
  walk: call("walk", path, options(walkOptions)),
  history: call("history", path, options(historyOptions)),
  listNames: call("listNames", path, options(listNamesOptions)),
  stat: call("stat", path, options(callOptions)),
  put: call("put", path, value, options(putOptions)),
  delete: call("delete", path, options(deleteOptions)),
  txn: txnCall,
  transact: call("transact", work, options(mutationOptions)),
  outcome: call("outcome", argument("mutation", mutationId), options(callOptions)),
  watch: call("watch", path, options(watchOptions)),
  cache: call("cache", path, options(cacheOptions)),
  config: call("config", path, argument("schemas", schemas), options(configOptions)),
  lease: call("lease", argument("ttlMs", duration), options(mutationOptions)),
  leases: call("leases", options(callOptions)),
  leaseStatus: call("leaseStatus", leaseId, options(leaseStatusOptions)),
  leaseKeys: call("leaseKeys", leaseId, options(callOptions)),
  grantLease: call("grantLease", argument("ttlMs", duration), options(mutationOptions)),
  keepLeaseAlive: call("keepLeaseAlive", leaseId, options(callOptions)),
  revokeLease: call("revokeLease", leaseId, options(mutationOptions)),
  saveLeases: call("saveLeases", options(saveLeasesOptions)),
  restoreLease: call("restoreLease", argument("lease", savedLease), options(mutationOptions)),
  lock: call("lock", key, options(lockOptions)),
  tryLock: call("tryLock", key, options(lockOptions)),
  withLock: call("withLock", argument("key", keyOrKeys), work, options(lockOptions)),
  lockDetached: call("lockDetached", key, argument("ttlMs", duration), options(detachedLockOptions)),
  tryLockDetached: call("tryLockDetached", key, argument("ttlMs", duration), options(detachedLockOptions)),
  renewLock: call("renewLock", argument("lock", detachedLock), options(callOptions)),
  releaseLock: call("releaseLock", argument("lock", detachedLockId), options(callOptions)),
  readLock: call("readLock", key, options(lockOptions)),
  writeLock: call("writeLock", key, options(lockOptions)),
  barrier: call("barrier", key, argument("parties", parties), options(acquireOptions)),
  until: call("until", path, argument("condition", syncCallable<Condition>), options(acquireOptions)),
  ids: call("ids", key, options(idOptions)),
  lockAll: call("lockAll", argument("keys", distinctKeys), options(lockOptions)),
  requestRelease: call("requestRelease", key, options(releaseRequestOptions)),
  who: call("who", key, options(callOptions)),
  lockManager: call("lockManager", argument("directory", queueKey)),
  fenced: call("fenced", argument("ownership", fence)),
  semaphore: call("semaphore", key, argument("permits", positiveNumber), options(lockOptions)),
  trySemaphore: call("trySemaphore", key, argument("permits", positiveNumber), options(lockOptions)),
  campaign: call("campaign", key, argument("name", textValue), options(campaignOptions)),
  runWhileLeading: call("runWhileLeading", key, argument("name", textValue), work, options(runOptions)),
  runWhileLocked: call("runWhileLocked", key, work, options(runLockedOptions)),
  discover: call("discover", argument("service", queueKey), options(discoverOptions)),
  register: call(
    "register",
    argument("service", queueKey),
    argument("address", nonEmptyText),
    options(registerOptions),
  ),
  partitions: call(
    "partitions",
    key,
    argument("partitions", upTo(bounds.partitionsMax)),
    work,
    options(partitionsOptions),
  ),
  everyCron: call("everyCron", key, argument("pattern", cronPattern), work, options(cronOptions)),
  queue: call("queue", key, options(queueOptions)),
  leader: call("leader", key, options(callOptions)),
  observe: call("observe", key, options(observeOptions)),
  status: call("status", argument("endpoint", optional(oneEndpoint)), options(callOptions)),
  report: call("report", argument("endpoint", optional(oneEndpoint)), options(callOptions)),
  survey: call("survey", argument("endpoint", optional(oneEndpoint)), options(surveyOptions)),
  logLevel: call(
    "logLevel",
    argument("level", optional(logLevel)),
    argument("endpoint", optional(oneEndpoint)),
    options(callOptions),
  ),
  audit: call("audit", path, options(auditOptions)),
  timeline: call("timeline", argument("endpoint", optional(oneEndpoint)), options(callOptions)),
  members: call("members", options(callOptions)),
  addMember: call("addMember", argument("name", nonEmptyText), peerAddress, options(callOptions)),
  promoteMember: call("promoteMember", member, options(callOptions)),
  replaceMember: call("replaceMember", member, options(callOptions)),
  updateMember: call("updateMember", member, peerAddress, options(callOptions)),
  removeMember: call("removeMember", member, options(callOptions)),
  transferLeadership: call(
    "transferLeadership",
    argument("member", optional(nonEmptyText)),
    options(callOptions),
  ),
  importBatch: call("importBatch", argument("batch", importBatch), options(callOptions)),
  saveSnapshot: call("saveSnapshot", options(callOptions)),
  raiseRevision: call("raiseRevision", argument("revision", positiveNumber), options(raiseRevisionOptions)),
  // `close` ignores its arguments instead of validating them. It may be used as an event listener, and
  // rejecting the event would leave the client open.
  close: call("close"),
};
