import { useRef } from 'preact/hooks';
import { decimalsForStep, formatDisplayValue } from '../../format/measures.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import type { ValueScale } from '../chart/chart-model.ts';
import type { Side } from './limit-draft.ts';

/** A step is the largest power of ten of which at least this many fit on the axis. */
const MIN_STEPS = 15;
/** Where the handle of an empty side waits, as a share of the axis from the bottom. */
const RESTING_SHARES = { above: 0.95, below: 0.05 };
const STEPS_BY_KEY: Readonly<Record<string, number>> = {
  ArrowUp: 1,
  ArrowRight: 1,
  ArrowDown: -1,
  ArrowLeft: -1,
  PageUp: 10,
  PageDown: -10,
};

export const topOf = (value: number, { low, high }: ValueScale): string => `${((high - value) / (high - low)) * 100}%`;

interface LimitHandleProps {
  readonly side: Side;
  /** Undefined while this side has no limit. */
  readonly bound: number | undefined;
  readonly unit: string | null;
  readonly scale: ValueScale;
  readonly onMove: (bound: number) => void;
  readonly onDragChange: (isDragging: boolean) => void;
}

/** One side of a draft limit, as a slider across its parent, which must cover the chart's value axis. */
export function LimitHandle({ side, bound, unit, scale, onMove, onDragChange }: LimitHandleProps) {
  const t = valueTexts.value.handles;
  const grabbed = useRef<{ readonly y: number; readonly value: number } | undefined>(undefined);
  const { low, high } = scale;
  const span = high - low;
  const step = 10 ** Math.floor(Math.log10(span / MIN_STEPS));
  const round = (value: number): number => Number((Math.round(value / step) * step).toFixed(decimalsForStep(step)));
  const position = bound ?? low + span * RESTING_SHARES[side];
  const text = bound === undefined ? t.names[side] : formatDisplayValue(bound, unit, userLocale.value.locale);
  const label = bound === undefined ? text : limitTexts.value.conditions[side](text);
  return (
    <div
      class="limit-handle"
      data-empty={bound === undefined || undefined}
      style={{ top: topOf(position, scale) }}
      role="slider"
      tabIndex={0}
      aria-label={t.names[side]}
      aria-orientation="vertical"
      aria-valuemin={round(low)}
      aria-valuemax={round(high)}
      aria-valuenow={bound ?? round(position)}
      aria-valuetext={bound === undefined ? t.notSet : text}
      onKeyDown={(event) => {
        const steps = STEPS_BY_KEY[event.key];
        if (steps === undefined) return;
        event.preventDefault();
        onMove(round(position + steps * step));
      }}
      onPointerDown={(event) => {
        if (event.button !== 0) return;
        event.currentTarget.setPointerCapture(event.pointerId);
        grabbed.current = { y: event.clientY, value: position };
        onDragChange(true);
        if (bound === undefined) onMove(round(position));
      }}
      onPointerMove={(event) => {
        const axisPx = event.currentTarget.parentElement?.clientHeight;
        if (grabbed.current === undefined || !axisPx) return;
        const value = grabbed.current.value + ((grabbed.current.y - event.clientY) / axisPx) * span;
        onMove(round(Math.min(high, Math.max(low, value))));
      }}
      onLostPointerCapture={() => {
        grabbed.current = undefined;
        onDragChange(false);
      }}
    >
      <span>↕ {label}</span>
    </div>
  );
}
