const values = {
  /**
   * The smallest flow control window of a port's streams, and the total by which its windows may grow, in
   * bytes. A client's starts at about the size of the largest value, since thousands may send while this node
   * is busy. A peer's takes less than a ping's timeout at 0.25 Mbit/s.
   */
  windows: {
    client: { bytesMin: 1_048_576, growthBytesMax: 33_554_432 },
    peer: { bytesMin: 131_072, growthBytesMax: 134_217_728 },
  },
  /** The largest window, in bytes. Half of it exceeds what TCP's default buffers carry in a round trip. */
  windowBytesMax: 16_777_216,

  /** Maximum number of connections waiting to be accepted. The kernel caps this at `net.core.somaxconn`. */
  listenBacklog: 16_384,

  /** A warning is logged daily once a certificate expires within this many milliseconds (30 days). */
  certificateExpiryWarnedMs: 2_592_000_000,
  /**
   * Maximum size of a port's revocation lists in bytes: about 40,000 certificates, which take about 0.1 s to
   * parse.
   */
  revocationListsBytesMax: 2_097_152,
  /**
   * File descriptors reserved for the node itself. Each port gets a share of the rest for its connections,
   * and at least `connectionsMin` if available. `connectionsOfAddressShare` is the fraction of a port's share
   * that one address or IPv6 network may use.
   */
  filesOfNode: 40,
  connectionsShares: { client: 0.7, peer: 0.1, http: 0.05 },
  connectionsMin: 32,
  connectionsOfAddressShare: 0.75,
  /** The open-file limit to assume if the system does not report one. */
  openFilesUsual: 10_240,
  /** Milliseconds between two log lines about rejected connections. */
  connectionsLogIntervalMs: 60_000,
  /**
   * Milliseconds within which a TLS handshake must complete, so that silent connections do not hold resources
   * for long. A client has this long for its first bytes, and again once it leaves the handshake queue.
   */
  tlsHandshakeMs: 10_000,
  /** Milliseconds that responses to ClientHellos may take in a row: a quarter of a Raft heartbeat. */
  handshakeBurstMs: 25,
  /** Their share of a busy event loop. The rest of a connection's setup costs at least as much again. */
  handshakeBusyShare: 0.25,
  /** Maximum milliseconds that one response counts for, since the process may have been paused in it. */
  handshakeChargedMsMax: 250,
  /** Maximum bytes that a client may send while it is queued: a TLS record. A ClientHello has about 2 KiB. */
  handshakeQueuedBytesMax: 16_389,
  /**
   * The timeout for a client's first bytes on a port with several protocols, in milliseconds. It allows for
   * connections that are opened ahead of use.
   */
  firstBytesMs: 60_000,
};

/** The fixed limits on listening ports, their connections and their certificates. */
export const portBounds: Readonly<typeof values> = values;
