// Replacements for the time-related globals, used by servers embedded in an application's tests. Such tests
// may swap the real globals for a fake clock or a browser's. See `scripts/bundle.mjs`.
export { performance } from "node:perf_hooks";
export {
  clearImmediate,
  clearInterval,
  clearTimeout,
  setImmediate,
  setInterval,
  setTimeout,
} from "node:timers";
