/** Emits a process warning of the type that all of the SDK's warnings share. */
export function warn(code: string, message: string): void {
  process.emitWarning(message, { type: "QuorateWarning", code });
}
