import { inspect } from "node:util";
import { expect, it } from "vitest";
import { Handle } from "./handle.ts";

class Door extends Handle {
  readonly #open = true;
  readonly secret = "1234";

  toJSON(): { readonly open: boolean } {
    return { open: this.#open };
  }
}

it("a handle shows only its toJSON fields when logged or serialized", () => {
  expect(inspect(new Door())).toBe("Door { open: true }");
  expect(inspect({ doors: [new Door()] })).toBe("{ doors: [ Door { open: true } ] }");
  expect(JSON.stringify([new Door()])).toBe('[{"open":true}]');
});
