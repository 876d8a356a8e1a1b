// Preloaded into a launched server. Its stdin is a pipe from the process that launched it: when that closes,
// the parent has ended, for whatever reason, and the server must not outlive it.
//
// This is CommonJS because `--import` would make Node.js load the server through its slower ES module loader.
// It is JavaScript because a server that tests launch would otherwise load Node.js's TypeScript parser for it.
process.stdin.on("error", () => {});
process.stdin.on("close", () => process.kill(process.pid, process.env.FOLLOW_PARENT_SIGNAL ?? "SIGKILL"));
process.stdin.resume();
// This pipe must not keep the process alive.
if ("unref" in process.stdin && typeof process.stdin.unref === "function") process.stdin.unref();
