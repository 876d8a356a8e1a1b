import type { Duplex } from "node:stream";
import { type ChannelCredentials, credentials } from "@grpc/grpc-js";

/** Gives the credentials and channel options for dialling another node at its address. */
export type Dialling = (address: string) => {
  readonly credentials: ChannelCredentials;
  readonly options: Readonly<Record<string, string>>;
  /** Opens a connection for frames, as secure as those of gRPC. Without it, only gRPC is spoken. */
  readonly connect?: (() => Duplex) | undefined;
};

/** The same dialling, for a node that sends no frames. */
export function withoutFrames(dialling: Dialling): Dialling {
  return (address) => ({ ...dialling(address), connect: undefined });
}

/** Without TLS: the server is not verified. */
export const plainDialling: Dialling = () => ({ credentials: credentials.createInsecure(), options: {} });
