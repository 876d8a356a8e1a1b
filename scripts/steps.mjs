// Runs the steps of a build. Each step is named, shows its progress, and prints its output only if it fails.
import { spawn } from "node:child_process";

/** How often a running step reports progress. A terminal overwrites one line; a pipe keeps every line. */
const progressIntervalMs = process.stderr.isTTY ? 1_000 : 30_000;
const clearLine = process.stderr.isTTY ? "\r\x1b[K" : "";

/** Prints one line on stderr, which leaves stdout to the program that runs after the build. */
export function say(message) {
  process.stderr.write(`${clearLine}prepare: ${message}\n`);
}

/**
 * Runs a step, and resolves with whether it succeeded. `work` receives a function that runs a program and
 * resolves with whether it exited with 0.
 */
export async function step({ name, note }, work) {
  say(note === undefined ? name : `${name} (${note})`);
  const progress = setInterval(showProgress, progressIntervalMs, name, performance.now());
  const output = [];
  const succeeded = await work((command, args, options) => run(command, args, options, output));
  clearInterval(progress);
  process.stderr.write(clearLine);
  // The caller exits after a failure, which would drop whatever a slow pipe has not taken.
  if (!succeeded) await new Promise((resolve) => process.stderr.write(Buffer.concat(output), resolve));
  return succeeded;
}

function showProgress(name, startMs) {
  const line = `  ${name}: ${Math.round((performance.now() - startMs) / 1_000)} s`;
  // A line that wraps cannot be overwritten.
  const width = (process.stderr.columns || 80) - 1;
  process.stderr.write(process.stderr.isTTY ? `${clearLine}${line.slice(0, width)}` : `${line}\n`);
}

function run(command, args, options, output) {
  const shell = process.platform === "win32" && command === "npm";
  const child = spawn(command, args, { ...options, shell, stdio: ["ignore", "pipe", "pipe"] });
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => output.push(chunk));
  child.on("error", (error) => output.push(Buffer.from(`${command}: ${error.message}\n`)));
  return new Promise((resolve) => {
    child.on("close", (code, signal) => {
      if (signal !== null) output.push(Buffer.from(`${command} was ended by ${signal}\n`));
      resolve(code === 0);
    });
  });
}
