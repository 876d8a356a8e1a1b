import type { Counterexample } from "../checks/counterexample.ts";
import { ABRIDGED, describeOrder, describeStart, describeUnknown } from "../checks/counterexample-text.ts";
import { describeOrigin } from "../history/origin.ts";
import { html, type Markup } from "./markup.ts";

const ROW_HEIGHT = 30;
const WIDTH = 1_000;
/** The width of the call labels to the left of the bars. */
const LEFT = 330;
/** Maximum number of operations to draw. The last ones are shown. */
const ROWS_MAX = 40;

/**
 * Draws a timeline for each order that cannot be extended. It shows when each operation ran and took effect,
 * and which operation cannot be linearized.
 */
export function drawCounterexample({ abridged, excerpt, operations, orders }: Counterexample): Markup {
  const rows = operations.slice(-ROWS_MAX);
  const hidden = operations.length - rows.length;
  const start = rows[0]?.begins ?? 0;
  const end = Math.max(...rows.map(({ begins, ends }) => ends ?? begins)) + 1;
  const x = (rank: number): number =>
    LEFT + ((rank - start + 0.5) / (end - start + 0.5)) * (WIDTH - LEFT - 10);
  const height = rows.length * ROW_HEIGHT;
  const figures = orders.map((stuck, number) => {
    const { order, blocked } = stuck;
    const moments = momentsOf(order.flatMap((at) => operations[at] ?? []));
    const dots = order.flatMap((at, place) =>
      at < hidden ? [] : [{ x: x(moments[place] ?? 0), y: (at - hidden) * ROW_HEIGHT + 15, at }],
    );
    const bars = rows.map((operation, row) => {
      const { call, begins, ends } = operation;
      const at = hidden + row;
      const y = row * ROW_HEIGHT;
      const kind = blocked.includes(at) ? "blocked" : order.includes(at) ? "placed" : "left-out";
      const width = x(ends ?? end) - x(begins);
      const open = ends === undefined ? " open" : "";
      const note = blocked.includes(at)
        ? html`<text x="${x(begins) + 6}" y="${y + 19}">conflict</text>`
        : html``;
      return html`<text x="0" y="${y + 19}">${shorten(`${at + 1}. ${call}`)}<title>${call}, ${describeOrigin(operation)}</title></text><rect class="${kind}${open}" x="${x(begins)}" y="${y + 4}" width="${width}" height="${ROW_HEIGHT - 8}" rx="3"/>${note}`;
    });
    const way = dots.map((dot) => `${dot.x.toFixed(1)},${dot.y}`).join(" ");
    const marks = dots.map(
      (dot) =>
        html`<circle cx="${dot.x.toFixed(1)}" cy="${dot.y}" r="9"/><text class="moment" x="${dot.x.toFixed(1)}" y="${dot.y + 4}" text-anchor="middle">${dot.at + 1}</text>`,
    );
    const summary = sentence(describeOrder(stuck, excerpt));
    return html`<details ${{ html: number === 0 ? "open" : "" }}><summary>${summary}</summary><svg class="window" viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="${summary}">${bars}<polyline points="${way}"/>${marks}</svg></details>`;
  });
  const note = abridged ? html`<p>All ${ABRIDGED}.</p>` : html``;
  const context = [
    ...(excerpt && excerpt.earlier > 0 ? [describeStart(excerpt)] : []),
    ...(excerpt && excerpt.unknown > 0 ? [describeUnknown(excerpt)] : []),
  ].map((text) => html`<p>${sentence(text)}</p>`);
  return html`${note}${context}${figures}${hidden > 0 ? html`<p>${hidden} earlier operations are not drawn.</p>` : html``}`;
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

/** Chooses a linearization point for each operation, within its interval and after the previous point. */
function momentsOf(operations: readonly { readonly begins: number }[]): number[] {
  let latest = 0;
  return operations.map(({ begins }, place) => {
    // Operations that take effect between the same two events are drawn side by side.
    latest = Math.max(latest + (place === 0 ? 0 : 0.25), begins + 0.25);
    return latest;
  });
}

/** Maximum length of the call label to the left of each bar. */
const CALL_CHARACTERS_MAX = 44;

function shorten(text: string): string {
  return text.length <= CALL_CHARACTERS_MAX ? text : `${text.slice(0, CALL_CHARACTERS_MAX - 3)}...`;
}
