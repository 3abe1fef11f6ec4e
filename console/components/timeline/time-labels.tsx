import { userLocale } from '../../i18n/texts.ts';
import { timelineTexts } from '../../i18n/timeline.ts';
import { timeAxisOf } from '../chart/time-axis.ts';
import { xOf, type Scale } from './scale.ts';

/** The room that the label "now" needs to itself. */
const NOW_PX = 40;
const LABEL_PX = 54;

export function ticksOf(scale: Scale) {
  const { ticks, formatTick } = timeAxisOf([scale.fromMs, scale.toMs], scale.widthPx / LABEL_PX, userLocale.value);
  return ticks.map((ms) => ({ x: xOf(scale, ms), label: formatTick(ms) }));
}

export function TimeLabels({ scale, endsNow }: { readonly scale: Scale; readonly endsNow: boolean }) {
  const ticks = ticksOf(scale).filter(({ x }) => !endsNow || x < scale.widthPx - NOW_PX);
  return (
    <div class="time-labels" aria-hidden="true">
      {ticks.map(({ x, label }) => (
        <span key={x} style={{ left: `${x}px` }}>
          {label}
        </span>
      ))}
      {endsNow && <b style={{ left: '100%' }}>{timelineTexts.value.now}</b>}
    </div>
  );
}
