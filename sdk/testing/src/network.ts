// The port allocator and the TCP proxy that `quorate/testing`, the fault tester
// and Quorate's own tests share. Not part of the public API.
export { freePorts } from "./ports.ts";
export { type Direction, type Disturbance, type Flow, TcpProxy } from "./tcp-proxy.ts";
