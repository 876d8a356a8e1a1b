import { readFileSync } from "node:fs";
import type { ConnectOptions } from "#sdk";
import type { Work } from "./loop.ts";

/** The system that a scenario runs against. */
export interface Target {
  /** `host:port` of every node. */
  readonly endpoints: readonly string[];
  /** `host:port` of the leader. */
  readonly leader: string;
  /** The leader's etcd endpoint, if it differs from `leader`. */
  readonly byEtcd?: string | undefined;
  /** Module URL of the SDK. Defaults to this checkout's SDK. */
  readonly sdk?: string | undefined;
  /** Set if the system requires TLS and authentication. */
  readonly access?: Access | undefined;
}

/** An application's credentials. etcd's Go client logs in with the password; other clients send the token. */
export interface Access {
  readonly caFile: string;
  readonly user: string;
  readonly password: string;
  readonly token: string;
}

/** Returns the SDK's options for a system that may be secured. */
export function sdkOptionsOf(access: Access | undefined): ConnectOptions {
  return access === undefined ? {} : { token: access.token, tls: { ca: readFileSync(access.caFile) } };
}

/** Returns the header that carries the token in a call of this gRPC method. */
export function tokenHeader(path: string, { token }: Access): readonly [name: string, value: string] {
  return path.startsWith("/etcdserverpb.") ? ["token", token] : ["authorization", `Bearer ${token}`];
}

export type Sdk = typeof import("#sdk");

/** Loads the SDK that belongs to a target. */
export function sdkOf({ sdk }: Pick<Target, "sdk">): Promise<Sdk> {
  return import(sdk ?? "quorate");
}

/** The work, the number of workers that do it, and how to clean up afterwards. */
export interface Load {
  readonly work: Work;
  readonly workers: number;
  readonly close: () => unknown;
}

/** Connects, sets up the case and returns the load. The unit of `size` depends on the case. */
export type Scenario = (target: Target, size: number) => Promise<Load>;

/** Number of keys preloaded into each system. They share one directory and have 256-byte values. */
export const KEYS = 1_000;
export const DIRECTORY = "/bench/list";
export const VALUE = new Uint8Array(256).fill(0x76);
/** The minimum size of a response that lists all preloaded keys. */
export const WHOLE_LIST = { bytesMin: KEYS * VALUE.length };

/** Maximum calls in flight on one connection, as h2load's documentation advises. */
export const STREAMS_MAX = 50;
/** Exceeds the duration of a benchmark run, so that no lease expires during a measurement. */
export const LEASE_TTL_SECONDS = 36_000;

/**
 * How long to wait after a failover until every session that failed to resume has expired, at the default
 * TTL.
 */
export const EXPIRED_MS = 15_000;

/** The preloaded key with this index. */
export function keyAt(index: number): string {
  return `${DIRECTORY}/${String(index).padStart(4, "0")}`;
}

/** Returns a different start key for each full listing, to defeat response caches. */
export function beforeFirstKey(call: number): string {
  return `${DIRECTORY}/+${call}`;
}
