import type { Duplex } from "node:stream";
import { type ChannelCredentials, credentials } from "@grpc/grpc-js";

/** Resolves a host name to its IP addresses. */
export type Lookup = () => Promise<readonly string[]>;

/**
 * Gives the credentials and channel options for dialling another node. Its certificate must match `address`;
 * the connection goes to `target`, which is that address with its name resolved.
 */
export type Dialling = (
  address: string,
  target?: string,
) => {
  /** Undefined if the host is an IP address. */
  readonly lookup?: Lookup | undefined;
  readonly credentials: ChannelCredentials;
  readonly options: Readonly<Record<string, string>>;
  /**
   * Opens a connection for the framed protocol, with the same TLS settings as gRPC. If absent, only gRPC is
   * used.
   */
  readonly connect?: (() => Duplex) | undefined;
};

/** Returns dial settings that use only gRPC, not the framed protocol. */
export function withoutFrames(dialling: Dialling): Dialling {
  return (address, target) => ({ ...dialling(address, target), connect: undefined });
}

/** Without TLS: the server is not verified. */
export const plainDialling: Dialling = () => ({ credentials: credentials.createInsecure(), options: {} });
