// The entry point of "@quorate/sdk/opentelemetry". No other entry point needs @opentelemetry/api.
export { instrument } from "./instrument.ts";
