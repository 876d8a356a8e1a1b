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
  /** Undefined if the address contains no name. */
  readonly lookup?: Lookup | undefined;
  readonly credentials: ChannelCredentials;
  readonly options: Readonly<Record<string, string>>;
  /** Opens a connection for frames, as secure as those of gRPC. Without it, only gRPC is spoken. */
  readonly connect?: (() => Duplex) | undefined;
};

/** The same dialling, for a node that sends no frames. */
export function withoutFrames(dialling: Dialling): Dialling {
  return (address, target) => ({ ...dialling(address, target), connect: undefined });
}

/** Without TLS: the server is not verified. */
export const plainDialling: Dialling = () => ({ credentials: credentials.createInsecure(), options: {} });
