// Replaces the SDK's name resolver: the simulated network resolves names itself.

export const targetOf = (endpoint: string): string => endpoint;
export const isUnresolved = (): boolean => false;
export function prefetchNames(): void {}
