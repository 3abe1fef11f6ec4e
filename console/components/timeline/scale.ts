import type { TimelineIncident } from '../../../contracts/api/alert-timeline.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import type { Period } from '../../app/period-link.ts';

/** Wide enough for the severity's icon. */
const MIN_BAR_PX = 18;

export interface Scale extends Period {
  readonly widthPx: number;
}

export interface Box {
  readonly left: number;
  readonly width: number;
}

export const xOf = ({ fromMs, toMs, widthPx }: Scale, ms: number): number =>
  Math.min(1, Math.max(0, (ms - fromMs) / (toMs - fromMs))) * widthPx;

export const timeAt = ({ fromMs, toMs, widthPx }: Scale, x: number): number =>
  Math.round(fromMs + Math.min(1, Math.max(0, x / widthPx)) * (toMs - fromMs));

/** Where a span is drawn. What lies outside the scale is cut off. */
export function boxOf(scale: Scale, { fromMs, toMs }: Period): Box {
  const width = Math.max(MIN_BAR_PX, xOf(scale, toMs) - xOf(scale, fromMs));
  return { left: Math.min(xOf(scale, fromMs), scale.widthPx - width), width };
}

export const spanOf = ({ started_at: startedAt, ended_at: endedAt }: TimelineIncident, nowMs: number): Period => ({
  fromMs: Date.parse(startedAt),
  toMs: endedAt === null ? nowMs : Date.parse(endedAt),
});

export type Level = Pick<TimelineIncident, 'severity' | 'status'>;

export const bySeverity = (a: Level, b: Level): number =>
  severitySchema.options.indexOf(a.severity) - severitySchema.options.indexOf(b.severity);
