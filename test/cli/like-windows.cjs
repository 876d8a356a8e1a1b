// Preloaded to imitate Windows: its name, and that it has no process groups and cannot sync a directory.
const fs = require("node:fs");

const { fsyncSync } = fs;
const { open } = fs.promises;
const { kill } = process;

function fail(code, syscall) {
  throw Object.assign(new Error(`${code}: ${syscall}`), { code, syscall });
}

Object.defineProperty(process, "platform", { value: "win32" });
process.kill = (pid, signal) => (pid < 0 ? fail("ESRCH", "kill") : kill(pid, signal));
fs.fsyncSync = (file) => (fs.fstatSync(file).isDirectory() ? fail("EPERM", "fsync") : fsyncSync(file));
fs.promises.open = async (...args) => {
  const handle = await open(...args);
  handle.sync = async () => fs.fsyncSync(handle.fd);
  return handle;
};
require("node:module").syncBuiltinESMExports();
