import type { TextStates } from '../../../contracts/api/text-states.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { AsyncContent } from '../async-content.tsx';
import type { TimeRange } from './chart-model.ts';
import { loadTextStates } from './load-chart-data.ts';
import './chart.css';

const COLOURS = 8;

interface StateStripProps {
  readonly device: string;
  readonly metric: string;
  readonly period: {
    /** The states are loaded again when this changes. */
    readonly key: string;
    readonly refreshMs: number | undefined;
    readonly resolve: () => TimeRange;
  };
}

/** The texts of a metric over time, as a strip and as a list. */
export function StateStrip({ device, metric, period }: StateStripProps) {
  const loaded = useResource(
    `${device} ${metric} ${period.key}`,
    async (signal) => {
      const range = period.resolve();
      return { range, ...(await loadTextStates(device, range, metric, signal)) };
    },
    period.refreshMs,
  );
  return (
    <div class="state-strip">
      <AsyncContent from={loaded} keepsPrevious>
        {(states) =>
          states.items.length === 0 ? <p class="soft">{texts.value.device.noReadings}</p> : <States {...states} />
        }
      </AsyncContent>
    </div>
  );
}

const formatTime = (ms: number): string => formatDateTime(ms, userLocale.value, serverNowMs());

function States({ items, truncated, range: [fromMs, toMs] }: TextStates & { readonly range: TimeRange }) {
  const t = chartTexts.value;
  const distinct = [...new Set(items.map(({ value }) => value))];
  const states = items.map(({ value, from, to }) => {
    const startMs = Date.parse(from);
    const lengthMs = Date.parse(to) - startMs;
    const when = `${formatTime(startMs)} · ${texts.value.span(roundDuration(lengthMs / 1000))}`;
    return { value, startMs, lengthMs, when, colour: `var(--series-${(distinct.indexOf(value) % COLOURS) + 1})` };
  });
  const shareOf = (ms: number): string => `${(ms / (toMs - fromMs)) * 100}%`;
  return (
    <>
      <div class="strip" aria-hidden="true">
        {states.map(({ value, startMs, lengthMs, when, colour }) => (
          <i
            key={startMs}
            title={`${value} · ${when}`}
            style={{ left: shareOf(startMs - fromMs), width: shareOf(lengthMs), background: colour }}
          />
        ))}
      </div>
      <p class="ends" aria-hidden="true">
        <span>{formatTime(fromMs)}</span> <span>{formatTime(toMs)}</span>
      </p>
      {/* Focusable, so that it can be scrolled by keyboard. */}
      <ol tabIndex={0} aria-label={t.states}>
        {states.toReversed().map(({ value, startMs, when, colour }) => (
          <li key={startMs}>
            <i class="swatch" style={{ background: colour }} />
            <span>{value}</span> <span class="soft">{when}</span>
          </li>
        ))}
      </ol>
      {truncated && <p class="soft">{t.olderStates}</p>}
    </>
  );
}
