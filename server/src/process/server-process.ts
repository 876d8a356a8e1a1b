import { accessSync, closeSync, constants, existsSync, openSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { isatty } from "node:tty";
import type { Logger } from "pino";
import { readableSecrets } from "#common/readable-secrets";
import { directoryProblem } from "../checklist/directory-problem.ts";
import { recoveryBytes } from "../node/maintenance/disk-space.ts";
import { MemberRemoved } from "../node/members/member-removed.ts";
import { AuditLog, auditLogBounds } from "../observability/audit-log.ts";
import { LiveHeap } from "../observability/live-heap.ts";
import { LogLevels } from "../observability/log-levels.ts";
import { stderrOutput } from "../observability/log-output.ts";
import { createLogger } from "../observability/logger.ts";
import { MemberNames } from "../observability/member-names.ts";
import { tracesWanted } from "../observability/traces-wanted.ts";
import type { Tracing } from "../observability/tracing.ts";
import { TurnMeter } from "../observability/turn-meter.ts";
import { youngGenerationBytes } from "../observability/young-generation.ts";
import type { Issuer } from "../operations/auth/callers.ts";
import { ConfigurationError, NotThereYet } from "../options/configuration-error.ts";
import { readOptions } from "../options/read-options.ts";
import type { ServerOptions } from "../options/server-options.ts";
import { type RunningServer, type ServerExtras, startServer } from "../server.ts";
import { CorruptData, SqliteMissing, UnsupportedPlatform, UnusableDataDirectory } from "../storage/errors.ts";
import { freeBytesOf } from "../storage/free-space.ts";
import type { NodeStorage } from "../storage/node-storage.ts";
import { SystemFailure } from "../storage/system-failure.ts";
import { VERSION } from "../version.ts";
import { DiskCleanup } from "./disk-cleanup.ts";

const EXIT_OK = 0;
const EXIT_FATAL = 1;
const EXIT_UNUSABLE = 2;
const EXIT_UNAVAILABLE = 3;

const logOutput = stderrOutput();

/** Returns the command-line arguments, without the leading `server` of `quorate server`. */
function ownArguments(): string[] {
  const args = process.argv.slice(2);
  return args[0] === "server" ? args.slice(1) : args;
}

async function main(storage: NodeStorage): Promise<void> {
  // Make new files private to the owner, because keys and values may be secrets.
  process.umask(0o077);
  const warnings: string[] = [];
  const options = await readOptions(ownArguments(), process.env, (warning) => warnings.push(warning));
  const names = new MemberNames();
  const logLevels = new LogLevels(options.logLevel);
  const logger = createLogger(
    { level: options.logLevel, format: options.logFormat, node: options.name },
    names,
    logOutput,
    logLevels,
  );
  logOutput.onResumed = (lines) =>
    logger.warn({ lines }, "log lines were dropped because stderr was not read, or could not be written");
  for (const warning of warnings) logger.warn(warning);
  process.on("SIGUSR2", () => logLevels.toggle());
  if (options.unsafeSkipReadIndex) {
    logger.warn(
      "UNSAFE: QUORATE_UNSAFE_TEST=skip-read-index is set: reads may be stale. Never set this in production",
    );
  }
  try {
    storage.requireSupport?.();
    await serve(options, storage, logger, names, logLevels);
  } catch (error) {
    logAndExit(causeOf(error, options), options, logger);
  }
}

/** Runs the node until a signal or an error ends the process. */
async function serve(
  options: ServerOptions,
  storage: NodeStorage,
  logger: Logger,
  names: MemberNames,
  logLevels: LogLevels,
): Promise<void> {
  // Checked now: once a terminal is gone, `isatty` no longer recognizes it.
  const hasTerminal = [0, 1, 2].some(isatty);
  const cleanup = new DiskCleanup(options, logger);
  await cleanup.start();
  const auditLog = openAuditLog(options, logger);
  const tracer = await tracingOf(options.name, logger);
  const backUp = await loadScheduledBackups(options, cleanup, logger);
  let running: RunningServer | undefined;
  let stopping = false;
  const stop = (reason: string): void => {
    if (stopping) return;
    stopping = true;
    logger.info({ reason }, "stopping");
    const stopped = running?.stop() ?? Promise.resolve();
    stopped
      .then(() => Promise.all([auditLog?.close(), tracer?.close()]))
      .then(() => process.exit(EXIT_OK), onFatal);
  };
  const onFatal = (thrown: unknown): void => {
    const error = causeOf(thrown, options);
    if (error instanceof MemberRemoved) {
      stop(error.message);
      return;
    }
    if (exitCodeOf(error) !== EXIT_FATAL) logAndExit(error, options, logger);
    logger.fatal({ err: error }, "stopping immediately: the node cannot continue safely");
    process.exit(EXIT_FATAL);
  };
  process.on("uncaughtException", onFatal);
  process.on("unhandledRejection", onFatal);

  process.on("SIGTERM", stop);
  process.on("SIGINT", stop);
  process.on("SIGHUP", (signal) => {
    // With a terminal, SIGHUP means that it was closed, so stop. For a service, SIGHUP is a request to reload
    // files.
    if (hasTerminal) stop(signal);
    else
      logger.info(
        "SIGHUP is ignored: certificates are reloaded when they change, and options are read at the next start",
      );
  });
  const turns = new TurnMeter(logger);
  const youngBytes = await youngGenerationBytes();
  running = await startServer(options, logger, onFatal, storage, {
    names,
    auditSink: auditLog,
    issuer: await issuerOf(options, logger),
    heap: new LiveHeap(youngBytes),
    makeRoom: cleanup.makeRoom,
    tracer,
    backUp,
    directoryProblem,
    readableSecrets,
    logLevels,
    logOutput,
    turns,
    renderMetrics: async (measured) => {
      // Loaded only when metrics are requested.
      const { renderMetrics } = await import("../observability/metrics.ts");
      if (options.metricNames === "quorate") return renderMetrics(measured);
      const { etcdMetricDefinitions } = await import("../observability/etcd-metrics.ts");
      return renderMetrics(measured, etcdMetricDefinitions);
    },
  });
  if (options.auditsWithoutUsers) auditLog?.create();
  // Start only now: long iterations delay no client while the state loads.
  turns.start();
}

/** Loads the scheduled backup code, if backups are configured. */
async function loadScheduledBackups(
  options: ServerOptions,
  cleanup: DiskCleanup,
  logger: Logger,
): Promise<ServerExtras["backUp"]> {
  const { backupDir: directory, backupEveryMs: everyMs, backupsKept: kept } = options;
  if (directory === "") return undefined;
  const { ScheduledBackups } = await import("../backup/scheduled-backups.ts");
  return (node) => {
    cleanup.history = () => node.machine.historyId;
    return new ScheduledBackups({
      node,
      directory,
      everyMs,
      kept,
      spareBytes: cleanup.spareBytesOfBackup,
      logger,
    });
  };
}

/** Loads the JWT verifier, if `--jwt-issuer` is set. */
async function issuerOf(options: ServerOptions, logger: Logger): Promise<Issuer | undefined> {
  if (options.jwtIssuer === "") return undefined;
  const { IssuedTokens } = await import("../operations/auth/issued-tokens.ts");
  return await IssuedTokens.open(options, logger);
}

/** Loads and starts tracing, if OpenTelemetry's standard environment variables enable it. */
async function tracingOf(node: string, logger: Logger): Promise<Tracing | undefined> {
  const wanted = tracesWanted(process.env);
  if (wanted === "no") return undefined;
  if (wanted !== "yes") {
    logger.warn(`tracing is disabled: ${wanted.problem}`);
    return undefined;
  }
  const { startTracing } = await import("../observability/tracing.ts");
  return startTracing(node, VERSION, logger);
}

/** Returns the underlying operating system error, if there is one, and otherwise the error itself. */
function causeOf(error: unknown, { dataDir, name }: ServerOptions): unknown {
  // Binding a port can also fail with a system error, which must not be blamed on the data directory.
  return error instanceof ConfigurationError ? error : (SystemFailure.from(error, dataDir, name) ?? error);
}

/**
 * Reports the error and exits. It is written both as plain text on stderr and to the JSON log, for collectors
 * that read only JSON.
 */
function logAndExit(error: unknown, { logFormat }: ServerOptions, logger: Logger): never {
  if (logFormat === "json") logger.fatal(describe(error));
  return end(error);
}

/**
 * Returns the exit code for an error. Any code except EXIT_FATAL means that an operator can fix the cause, so
 * no stack trace is printed.
 */
function exitCodeOf(error: unknown): typeof EXIT_UNUSABLE | typeof EXIT_UNAVAILABLE | typeof EXIT_FATAL {
  if (error instanceof SystemFailure || error instanceof NotThereYet) return EXIT_UNAVAILABLE;
  const canBeSetRight = [ConfigurationError, UnusableDataDirectory, SqliteMissing, UnsupportedPlatform];
  return canBeSetRight.some((each) => error instanceof each) ? EXIT_UNUSABLE : EXIT_FATAL;
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const expected = exitCodeOf(error) !== EXIT_FATAL || error instanceof CorruptData;
  return expected ? error.message : (error.stack ?? error.message);
}

function end(error: unknown): never {
  logOutput.write(`quorate server: ${describe(error)}\n`);
  process.exit(exitCodeOf(error));
}

/** Runs this process's server with its command-line options and the given storage. Resolves once it listens. */
export function runServer(storage: NodeStorage): Promise<void> {
  return main(storage).catch(end);
}

/**
 * Opens the audit log, or returns undefined if none is configured. Throws ConfigurationError if it is not
 * writable, because a node must not run without its audit log.
 */
function openAuditLog(options: ServerOptions, logger: Logger): AuditLog | undefined {
  const { auditLog: file, dataDir } = options;
  if (file === "") return undefined;
  const folder = dirname(resolve(file));
  try {
    // The file is created later, so that a node that fails to start leaves its data directory empty. That
    // directory is checked when it is opened. Any other missing folder may be an unmounted volume.
    if (file !== "-" && existsSync(file)) closeSync(openSync(file, "a"));
    else if (file !== "-" && folder !== resolve(dataDir)) accessSync(`${folder}/`, constants.W_OK);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const isDiskFull = ["ENOSPC", "EDQUOT"].includes(Reflect.get(Object(cause), "code"));
    throw new (isDiskFull ? NotThereYet : ConfigurationError)(
      `--audit-log ${file} cannot be written: ${reason}`,
      { cause },
    );
  }
  return new AuditLog(file, logger, { ...auditLogBounds, spareBytes: () => auditSpareBytes(options) });
}

/** The bytes that the audit log may still take. On the disk of the data directory, the node comes first. */
function auditSpareBytes({ auditLog: file, dataDir, diskSpaceMinBytes }: ServerOptions): number {
  const freeBytes = freeBytesOf(dataDir) ?? Number.POSITIVE_INFINITY;
  const spareBytes = freeBytes - recoveryBytes(diskSpaceMinBytes);
  // With ample space, it does not matter where the log is.
  if (spareBytes > auditLogBounds.fileBytesMax) return spareBytes;
  const disk = (statSync(file, { throwIfNoEntry: false }) ?? statSync(dirname(file))).dev;
  return disk === statSync(dataDir).dev ? spareBytes : Number.POSITIVE_INFINITY;
}
