import { expect, it } from "vitest";
import { NoQuorum, Unavailable } from "../errors/quorate-error.ts";
import { EndpointErrors } from "./endpoint-errors.ts";

it("lists each endpoint with its last error, and merges identical errors", () => {
  const endpointErrors = new EndpointErrors();
  endpointErrors.add("a:1", new Unavailable("a:1: slow"));
  endpointErrors.add("a:1", new Unavailable("a:1: connection refused"));
  endpointErrors.add("b:1", new NoQuorum("no leader"));
  endpointErrors.add("b:1", new Unavailable("b:1: no answer within 5 ms"));
  endpointErrors.add("c:1", new Unavailable("c:1: connection refused"));
  endpointErrors.add("c:1", new Unavailable("c:1: no connection within 137 ms"), true);
  expect(endpointErrors.gaveUp("get: gave up")).toMatchObject({
    code: "NO_QUORUM",
    message: "get: gave up; a:1, c:1: connection refused; b:1: no leader",
  });
});

it("adds no details when no endpoint has failed", () => {
  expect(new EndpointErrors().gaveUp("get: gave up")).toMatchObject({
    code: "DEADLINE_EXCEEDED",
    message: "get: gave up",
  });
});
