import { expect, it } from "vitest";
import { connectionProblem } from "./connection-problem.ts";

it.each([
  [
    "No connection established. Last error: Error: connect ECONNREFUSED 127.0.0.1:1. Resolution note: ",
    "connection refused: nothing is listening on that port",
  ],
  ["Name resolution failed for target dns:nohost.invalid:7400", "unknown host"],
  [
    "No connection established. Last error: 80AC:error:0A000460:SSL routines:ssl3_read_bytes:tlsv1 alert no application protocol:../rec_layer_s3.c:918:SSL alert number 120\n. Resolution note: ",
    "the server does not speak gRPC: check that this is the right port",
  ],
  [
    "No connection established. Last error: Protocol error (2026-01-02T03:04:05.678Z). Resolution note: ",
    "the server does not speak gRPC: check that this is the right port",
  ],
  [
    "No connection established. Last error: Error: 802CE8E87C7F0000:error:0A00010B:SSL routines:ssl3_get_record:wrong version number:../deps/openssl/openssl/ssl/record/ssl3_record.c:350:\n. Resolution note: ",
    "the client uses TLS, but the server does not",
  ],
  [
    "No connection established. Last error: something new (2026-01-02T03:04:05.678Z). Resolution note: ",
    "something new",
  ],
  [
    "No connection established. Last error: self-signed certificate in certificate chain. Resolution note: ",
    "the server's certificate was rejected: self-signed certificate in certificate chain",
  ],
  [
    "No connection established. Last error: 80AC:error:0A00045C:SSL routines:ssl3_read_bytes:tlsv13 alert certificate required:../rec_layer_s3.c:1601:SSL alert number 116\n. Resolution note: ",
    "the server requires a client certificate, but none was presented",
  ],
  ...["Failed to connect", "Error: read ECONNRESET", "Error: write EPIPE"].map((error) => [
    `No connection established. Last error: ${error} (2026-01-02T03:04:05.678Z). Resolution note: `,
    "the connection was closed immediately: the server is starting or stopping. If it uses TLS, it may have rejected the client certificate",
  ]),
  [
    "No connection established. Last error: closed unanswered without TLS (2026-01-02T03:04:05.678Z). Resolution note: ",
    "the server closed the connection without responding: it is stopping, is down behind a proxy, or requires TLS. To use TLS, pass --tls-ca (`tls` in the SDK, --peer-tls-ca between nodes)",
  ],
  ["Connection dropped", "the connection was lost"],
  ["read ECONNRESET", "the connection was lost"],
  ["Write error: write EPIPE", "the connection was lost"],
  ["a node said ECONNREFUSED", "a node said ECONNREFUSED"],
])("explains the connection error %j as %j", (details, told) => {
  expect(connectionProblem(details)).toBe(told);
});

it("suspects a revocation only if the client has a certificate", () => {
  const details = "No connection established. Last error: Error: read ECONNRESET";
  expect(connectionProblem(details, Date.now() + 60_000)).toContain("which may be revoked");
});

it("names the missing client certificate if a reset has overtaken the server's alert", () => {
  expect(connectionProblem("No connection established. Last error: Error: read ECONNRESET", "none")).toBe(
    "the connection was closed immediately: the server is stopping, or it requires a client certificate, but none was presented",
  );
});
