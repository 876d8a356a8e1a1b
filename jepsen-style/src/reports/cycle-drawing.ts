import type { ReportedAnomaly } from "../checks/transaction-report.ts";
import { describeOrigin } from "../history/origin.ts";
import { html, type Markup } from "./markup.ts";

const SIZE = 320;
const RADIUS = 110;
const NODE_RADIUS = 22;
/** Distance from the ring to the label of an arrow. */
const LABEL_DISTANCE = 18;

/** Draws an anomaly: a cycle as a ring of transactions, with the reason for each arrow beneath. */
export function drawAnomaly({ name, meaning, transactions }: ReportedAnomaly): Markup {
  const steps = transactions.map(
    (one, at) =>
      html`<li><b>T${at + 1}</b> (${describeOrigin(one)}): <code>${one.call}</code><br>${one.why}</li>`,
  );
  const ring =
    transactions[0]?.dependency !== undefined
      ? drawRing(
          transactions.map(({ dependency }) => dependency ?? ""),
          name,
        )
      : html``;
  return html`<section class="anomaly"><h3>${name}, ${meaning}</h3>${ring}<ul>${steps}</ul></section>`;
}

function drawRing(dependencies: readonly string[], name: string): Markup {
  const nodes = dependencies.length;
  const angle = (at: number): number => (2 * Math.PI * at) / nodes - Math.PI / 2;
  const point = (at: number, radius: number): [number, number] => [
    SIZE / 2 + radius * Math.cos(at),
    SIZE / 2 + radius * Math.sin(at),
  ];
  // Arrows run along the ring, from the edge of one node to the edge of the next.
  const gap = (NODE_RADIUS + 5) / RADIUS;
  const arrows = dependencies.map((dependency, at) => {
    const [labelX, labelY] = point(angle(at + 0.5), RADIUS + LABEL_DISTANCE);
    const [fromX, fromY] = point(angle(at) + gap, RADIUS);
    const [toX, toY] = point(angle(at + 1) - gap, RADIUS);
    const large = (2 * Math.PI) / nodes - 2 * gap > Math.PI ? 1 : 0;
    return html`<path class="arrow" marker-end="url(#tip)" d="M${fromX.toFixed(1)} ${fromY.toFixed(1)} A${RADIUS} ${RADIUS} 0 ${large} 1 ${toX.toFixed(1)} ${toY.toFixed(1)}"/><text x="${labelX.toFixed(1)}" y="${(labelY + 5).toFixed(1)}" text-anchor="middle">${dependency}</text>`;
  });
  const circles = Array.from({ length: nodes }, (_, at) => {
    const [x, y] = point(angle(at), RADIUS);
    return html`<circle cx="${x.toFixed(1)}" cy="${y.toFixed(1)}" r="${NODE_RADIUS}"/><text x="${x.toFixed(1)}" y="${(y + 5).toFixed(1)}" text-anchor="middle">T${at + 1}</text>`;
  });
  return html`<svg class="ring" viewBox="0 0 ${SIZE} ${SIZE}" role="img" aria-label="A cycle of ${nodes} transactions, ${name}"><defs><marker id="tip" viewBox="0 0 8 8" refX="6" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0 L8 4 L0 8 z"/></marker></defs>${arrows}${circles}</svg>`;
}
