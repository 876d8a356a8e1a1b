// The entry point of `quorate/opentelemetry`. No other entry point needs @opentelemetry/api.
export { instrument } from "./instrument.ts";
