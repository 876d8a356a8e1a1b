const values = {
  /** Maximum bytes of messages batched in one request to a peer. A single message may be larger. */
  peerBatchBytesMax: 2_097_152,
  /** Ping interval and ping timeout on peer connections, in milliseconds. */
  peerPingMs: 5_000,
  /**
   * Maximum size of the handshake metadata on a framed peer connection. A typical handshake has about 500
   * bytes.
   */
  peerHelloBytesMax: 16_384,
  /** Bytes queued for one peer before messages are dropped; Raft sends them again. */
  peerQueueBytesMax: 67_108_864,
  /**
   * Maximum bytes buffered in a peer's stream. Further messages stay in the node's queue, where heartbeats
   * and keepalives can overtake them.
   */
  peerAheadBytesMax: 1_048_576,
  /**
   * Extra bytes beyond `peerQueueBytesMax` that heartbeats and keepalives may use in a peer's queue. Enough
   * for at least 10,000 messages.
   */
  peerUrgentBytesMax: 1_048_576,

  /**
   * Milliseconds of a ping's round trip from which a client's link counts as saturated. This exceeds the
   * delay of an empty link. Below it, HTTP/2's default window carries a piece within `clientStalledMs`.
   */
  clientQueuedMs: 3_000,
  /** Milliseconds between two pings of a client's connection, and the timeout of each. */
  clientPingMs: 30_000,
  /** The timeout in milliseconds of a ping behind responses. 1 Mbit/s carries 75 MB in that time. */
  clientQueuedPingMs: 600_000,
  /** A ping gets that timeout if more bytes than this were sent since the last acknowledged one. */
  clientQueuedPingBytes: 32_768,
};

/** The fixed limits on the connections between nodes. */
export const transportBounds: Readonly<typeof values> = values;
