/** The parts of a handshake that describe a node's first start with the default timing. */
export const firstStart = {
  lineage: { number: 1, nonce: "aa", before: [] },
  timing: { heartbeatMs: 100, electionTimeoutMs: 1_000 },
};
