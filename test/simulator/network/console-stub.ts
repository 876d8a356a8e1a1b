// Replaces the web console, which no simulated client uses.

export class Console {
  constructor() {
    throw new Error("a simulated node has no web console");
  }
}
