import type { StatisticsResponse } from '../../../contracts/api/statistics.ts';
import { severitySchema, type Severity } from '../../../core/alerts/alert.ts';

/** Each severity has its shape: octagon, triangle, diamond, square, open square. */
const SHAPES: Readonly<Record<Severity, string>> = {
  Extreme: 'M-2.700-6.500h5.400l3.800 3.800v5.400l-3.800 3.800h-5.400l-3.800-3.800v-5.400z',
  Severe: 'M0-6 6.500 5.500h-13z',
  Moderate: 'M0-6.500 6.500 0 0 6.500-6.500 0z',
  Minor: 'M-5-5h10v10h-10z',
  Unknown: 'M-5-5h10v10h-10zM-3.500-3.500v7h7v-7z',
};
/** Maximum stacked icons; further alerts are shown as a count. */
const MAX_MARKS = 4;
const MARK_SPACING = 16;

interface AlertMarksProps {
  readonly counts: StatisticsResponse['steps'][number]['alerts'];
  readonly x: number;
  readonly floor: number;
  readonly isSmall: boolean;
}

/** A stack of severity icons for one time step, the most severe at the bottom. */
export function SeverityIconStack({ counts, x, floor, isSmall }: AlertMarksProps) {
  const all = severitySchema.options.flatMap((severity) =>
    Array<Severity>(Math.min(MAX_MARKS + 1, counts[severity] ?? 0)).fill(severity),
  );
  const total = severitySchema.options.reduce((sum, severity) => sum + (counts[severity] ?? 0), 0);
  const shown = all.slice(0, total > MAX_MARKS ? MAX_MARKS - 1 : MAX_MARKS);
  return (
    <>
      {shown.map((severity, index) => (
        <path
          key={index}
          d={SHAPES[severity]}
          fill={`var(--${severity.toLowerCase()})`}
          transform={`translate(${x} ${floor - 10 - index * MARK_SPACING})${isSmall ? ' scale(.8)' : ''}`}
        />
      ))}
      {total > shown.length && (
        <text x={x} y={floor - 6 - shown.length * MARK_SPACING} text-anchor="middle">
          +{total - shown.length}
        </text>
      )}
    </>
  );
}
