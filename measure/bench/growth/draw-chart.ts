import type { ScalingCurve } from './curve.ts';

const WIDTH = 840;
const COLUMNS = 2;
const PLOT = { width: 300, height: 126, left: 72, top: 62 } as const;
const CELL = { width: WIDTH / COLUMNS, height: 232 } as const;
/** Decades spanned by both axes of every plot, so that slopes are comparable. */
const DECADES = 3;
const DECADE = { x: PLOT.width / DECADES, y: PLOT.height / DECADES } as const;

/** The chart has its own background, because the page theme can differ from the system colour scheme. */
const STYLE = `
    svg { --card: #ffffff; --line: #dde1e5; --text: #12161a; --label: #5a6570; --curve: #0a5cad }
    @media (prefers-color-scheme: dark) {
      svg { --card: #14181c; --line: #2d343b; --text: #e8ecef; --label: #9aa5af; --curve: #7ab5ff }
    }
    text { font: 13px system-ui, -apple-system, 'Segoe UI', sans-serif; fill: var(--label) }
    .card { fill: var(--card); stroke: var(--line) }
    .title { font-size: 15px; font-weight: 600; fill: var(--text) }
    .grid { stroke: var(--line) }
    .curve { stroke: var(--curve); stroke-width: 2.5; fill: none }
    .steep { stroke: var(--label); stroke-width: 2; stroke-dasharray: 5 5 }
    .point { fill: var(--curve) }
    .cost { font-weight: 600; fill: var(--text); paint-order: stroke; stroke: var(--card); stroke-width: 4px }`;

/** Draws log-log small multiples, in which a constant unit cost is a horizontal line. */
export function renderScalingChartSvg(curves: readonly ScalingCurve[]): string {
  const cells = [...curves.map(drawPlot), drawLegend()];
  const height = Math.ceil(cells.length / COLUMNS) * CELL.height + 8;
  const plots = cells.map((lines, index) => {
    const at = `${(index % COLUMNS) * CELL.width},${Math.floor(index / COLUMNS) * CELL.height}`;
    return [`  <g transform="translate(${at})">`, ...lines.map((line) => `    ${line}`), '  </g>'].join('\n');
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img">
  <title>What a unit of work costs as a platform grows</title>
  <style>${STYLE}
  </style>
  <rect class="card" x="0.5" y="0.5" width="${WIDTH - 1}" height="${height - 1}" rx="8"/>
${plots.join('\n')}
</svg>
`;
}

function drawPlot({ costOf, by, unit, points }: ScalingCurve): readonly string[] {
  const { left, top, width, height } = PLOT;
  const minX = Math.log10(points[0]?.count ?? 1);
  const costs = points.map(({ cost }) => Math.log10(cost));
  // Centre the curve vertically, aligned to a power of ten.
  const minY = Math.round((Math.min(...costs) + Math.max(...costs) - DECADES) / 2);
  const x = (count: number): number => left + (Math.log10(count) - minX) * DECADE.x;
  const y = (cost: number): number => top + height - (Math.log10(cost) - minY) * DECADE.y;
  const steps = Array.from({ length: DECADES + 1 }, (_, step) => step);
  const grid = steps.flatMap((step) => {
    const [atX, atY] = [left + step * DECADE.x, top + height - step * DECADE.y];
    return [
      `<path class="grid" d="M${left} ${round(atY)}h${width}M${round(atX)} ${top}v${height}"/>`,
      `<text x="${left - 8}" y="${round(atY + 4)}" text-anchor="end">${formatPowerOfTen(10 ** (minY + step))}</text>`,
      `<text x="${round(atX)}" y="${top + height + 18}" text-anchor="middle">${formatPowerOfTen(10 ** (minX + step))}</text>`,
    ];
  });
  const places = points.map(({ count, cost }) => ({ x: round(x(count)), y: round(y(cost)), cost }));
  return [
    `<text class="title" x="${left}" y="32">${capitalise(costOf)}</text>`,
    `<text x="${left}" y="51">${unit}, by ${by}</text>`,
    ...grid,
    `<path class="curve" d="M${places.map((place) => `${place.x} ${place.y}`).join('L')}"/>`,
    ...places.map(
      (place, index) =>
        `<circle class="point" cx="${place.x}" cy="${place.y}" r="4"/>` +
        `<text class="cost" x="${place.x}" y="${round(place.y - 11)}" text-anchor="${anchorOf(index, place.x)}">${formatCost(place.cost)}</text>`,
    ),
  ];
}

function drawLegend(): readonly string[] {
  const { left, top, width, height } = PLOT;
  const level = top + height - DECADE.y;
  return [
    `<text class="title" x="${left}" y="32">How to read it</text>`,
    `<path class="curve" d="M${left} ${level}h${width}"/>`,
    `<text x="${left + width}" y="${level + 20}" text-anchor="end">each costs the same, however many there are</text>`,
    `<path class="steep" d="M${left} ${level}l${2 * DECADE.x} ${-2 * DECADE.y}"/>`,
    `<text x="${left + width}" y="${top + 42}" text-anchor="end">ten times as many,</text>`,
    `<text x="${left + width}" y="${top + 59}" text-anchor="end">each costs ten times more</text>`,
  ];
}

function anchorOf(index: number, x: number): string {
  if (index === 0) return 'start';
  return x > PLOT.left + PLOT.width - 20 ? 'end' : 'middle';
}

const UNITS = [
  [1e6, ' million'],
  [1, ''],
] as const;

/** Formats a power of ten, such as "10 million". */
export function formatPowerOfTen(count: number): string {
  const [size, name] = UNITS.find(([each]) => count >= each) ?? [1, ''];
  return `${Number((count / size).toPrecision(1)).toLocaleString('en')}${name}`;
}

export function formatCost(cost: number): string {
  return Number(cost.toPrecision(cost < 100 ? 2 : 3)).toLocaleString('en');
}

function capitalise(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

function round(value: number): number {
  return Number(value.toFixed(1));
}
