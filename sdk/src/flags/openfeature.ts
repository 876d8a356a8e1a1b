// The entry point of `quorate/openfeature`. Only applications that import it need the OpenFeature
// packages.
export { type FlagDefinition, type FlagDefinitions, flagSchemas, type Json } from "./flag-definitions.ts";
export { QuorateProvider } from "./provider.ts";
