import { expect, it } from "vitest";
import { NoQuorum, Unavailable } from "../errors/quorate-error.js";
import { EndpointTroubles } from "./endpoint-troubles.js";

it("tells each endpoint with its last reason, and one reason once", () => {
  const troubles = new EndpointTroubles();
  troubles.add("a:1", new Unavailable("a:1: slow"));
  troubles.add("a:1", new Unavailable("a:1: connection refused"));
  troubles.add("b:1", new NoQuorum("no leader"));
  troubles.add("b:1", new Unavailable("b:1: no answer within 5 ms"));
  troubles.add("c:1", new Unavailable("c:1: connection refused"));
  troubles.add("c:1", new Unavailable("c:1: no connection within 137 ms"), true);
  expect(troubles.gaveUp("get: gave up")).toMatchObject({
    code: "NO_QUORUM",
    message: "get: gave up; a:1, c:1: connection refused; b:1: no leader",
  });
});

it("has nothing to add where nobody refused", () => {
  expect(new EndpointTroubles().gaveUp("get: gave up")).toMatchObject({
    code: "DEADLINE_EXCEEDED",
    message: "get: gave up",
  });
});
