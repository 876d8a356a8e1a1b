import { expect, it } from "vitest";
import { connectionProblem } from "./connection-problem.js";

it.each([
  [
    "No connection established. Last error: Error: connect ECONNREFUSED 127.0.0.1:1. Resolution note: ",
    "connection refused: nothing listens on that port",
  ],
  ["Name resolution failed for target dns:nohost.invalid:7400", "unknown host"],
  [
    "No connection established. Last error: Protocol error (2026-01-02T03:04:05.678Z). Resolution note: ",
    "it speaks another protocol than gRPC: is it the port of something else?",
  ],
  [
    "No connection established. Last error: Error: 802CE8E87C7F0000:error:0A00010B:SSL routines:ssl3_get_record:wrong version number:../deps/openssl/openssl/ssl/record/ssl3_record.c:350:\n. Resolution note: ",
    "it speaks no TLS there, and the client does",
  ],
  [
    "No connection established. Last error: something new (2026-01-02T03:04:05.678Z). Resolution note: ",
    "something new",
  ],
  [
    "No connection established. Last error: self-signed certificate in certificate chain. Resolution note: ",
    "its certificate is not accepted here: self-signed certificate in certificate chain",
  ],
  [
    "No connection established. Last error: 80AC:error:0A00045C:SSL routines:ssl3_read_bytes:tlsv13 alert certificate required:../rec_layer_s3.c:1601:SSL alert number 116\n. Resolution note: ",
    "it asks for a certificate, and was shown none",
  ],
  ...["Failed to connect", "Error: read ECONNRESET", "Error: write EPIPE"].map((error) => [
    `No connection established. Last error: ${error} (2026-01-02T03:04:05.678Z). Resolution note: `,
    "the connection was closed at once: it does not accept the certificate that it was shown, which may be revoked, or it is stopping",
  ]),
  [
    "No connection established. Last error: closed unanswered without TLS (2026-01-02T03:04:05.678Z). Resolution note: ",
    "it hung up without an answer: it is stopping, is down behind a proxy, or wants TLS. For TLS give --tls-ca and the like (in programs `tls`, between nodes --peer-tls-ca)",
  ],
  ["Connection dropped", "Connection dropped"],
  ["a node said ECONNREFUSED", "a node said ECONNREFUSED"],
])("%j is told as %j", (details, told) => {
  expect(connectionProblem(details)).toBe(told);
});
