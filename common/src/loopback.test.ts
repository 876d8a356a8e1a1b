import { expect, it } from "vitest";
import { isLoopbackHost } from "./loopback.ts";

it("recognises the loopback interface, but no name that merely resembles it", () => {
  const local = ["localhost", "LOCALHOST.", "127.0.0.1", "127.8.9.10", "::1", "[::1]", "::ffff:127.0.0.1"];
  const others = ["127.example.com", "127.0.0.1.example.com", "localhost.example.com", "10.0.0.1", "::", ""];
  expect([...local, ...others].filter(isLoopbackHost)).toEqual(local);
});
