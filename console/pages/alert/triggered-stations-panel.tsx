import type { AlertDetails, Waveform, Waveforms, StationEvidence } from '../../../contracts/api/alerts.ts';
import { Panel } from '../../components/layout.tsx';
import { formatKm, formatRoundedNumber, unitSymbol } from '../../format/measures.ts';
import { formatTimeOfDay } from '../../format/times.ts';
import { toStationMarkers } from '../../map/alert-scene.ts';
import { ResponsiveSvg } from '../../components/plot.tsx';
import { linePath, peakAmplitude } from '../../components/trace.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

interface Props {
  readonly alert: AlertDetails;
  readonly waveforms: Waveforms | undefined;
}

const MAX_SHOWN = 12;

/** Each triggered station with its waveform around the trigger time. */
export function TriggeredStationsPanel({ alert, waveforms }: Props) {
  const t = texts.value.alertPage;
  const { locale } = userLocale.value;
  const all = [...toStationMarkers(alert, locale)].sort((a, b) => a.order - b.order);
  const votes = all.slice(0, MAX_SHOWN);
  if (votes.length === 0) return null;
  const traceOf = (id: string): Waveform | undefined => waveforms?.items.find(({ device }) => device === id);
  const first = votes.map(({ id }) => traceOf(id)).find((trace) => trace?.near);
  return (
    <Panel
      id="votes"
      title={
        all.length > votes.length
          ? t.firstTriggeredStations(votes.length, all.length)
          : t.triggeredStationCount(votes.length)
      }
      aside={first?.near && t.waveformWindow(axesOf(first))}
    >
      <ol class="votes">
        {votes.map(({ id, name, order, severity }) => {
          const witness = alert.witnesses.find((each) => each.id === id);
          const trace = traceOf(id);
          return (
            <li key={id}>
              <h3>
                <b class={`band-${severity.toLowerCase()}`}>{order}</b>
                <a href={`/devices/${encodeURIComponent(id)}`}>{name}</a>
                {typeof witness?.distance_m === 'number' && (
                  <span>{formatKm(Math.round(witness.distance_m / 1000) * 1000, locale)}</span>
                )}
              </h3>
              {witness !== undefined && trace?.near && <Traces witness={witness} near={trace.near} />}
            </li>
          );
        })}
      </ol>
    </Panel>
  );
}

type Near = NonNullable<Waveform['near']>;

function lengthS({ step_ms: stepMs, traces }: Near): number {
  return (((traces[0]?.values.length ?? 1) - 1) * stepMs) / 1000;
}

/** The axis of a metric: `x` for `acc_x`. */
function axisOf(metric: string): string {
  return metric.split('_').at(-1) ?? metric;
}

/** Describes the plotted axes: `x y z in m/s²`. */
function axesOf({ near, unit }: Waveform): string {
  const axes = near?.traces.map(({ metric }) => axisOf(metric)).join(' ') ?? '';
  return unit === null ? axes : `${axes} ${texts.value.alertPage.inUnit(unitSymbol(unit))}`;
}

const LEFT = 12;
const TOP = 40;
const LANE = 32;

function Traces({ witness, near }: { readonly witness: StationEvidence; readonly near: Near }) {
  const t = texts.value.alertPage;
  const localeSettings = userLocale.value;
  const { traces, step_ms: stepMs } = near;
  const strongest = peakAmplitude(...traces.map(({ values }) => values));
  const fromMs = Date.parse(near.from);
  const triggerMs = witness.vote === null ? fromMs : Date.parse(witness.vote.at);
  const endMs = fromMs + lengthS(near) * 1000;
  const clock = formatTimeOfDay(triggerMs, localeSettings, 'tenth');
  const bottom = TOP + (traces.length - 1) * LANE + 22;
  const second = (ms: number): string => {
    const seconds = Math.round(Math.abs(ms) / 1000);
    return seconds === 0 ? '0 s' : `${ms < 0 ? '−' : '+'}${seconds} s`;
  };
  return (
    <ResponsiveSvg label={t.traceLabel(witness.name ?? '', clock)} height={bottom + 20}>
      {(width) => {
        const x = (ms: number): number => LEFT + ((ms - fromMs) / (endMs - fromMs)) * (width - LEFT);
        return (
          <>
            {traces.map(({ metric, values }, index) => {
              const middle = TOP + index * LANE;
              const y = (value: number): number => middle - (value / (strongest || 1)) * 22;
              return (
                <g key={metric}>
                  <path class="grid" d={`M${LEFT} ${middle}H${width}`} />
                  <text x={0} y={middle + 4}>
                    {axisOf(metric)}
                  </text>
                  <path class="trace" d={linePath(values, (each) => x(fromMs + each * stepMs), y)} />
                </g>
              );
            })}
            <path d={`M${x(triggerMs)} 20V${bottom + 2}`} stroke="var(--severe)" stroke-width={1.5} />
            <text class="strong" x={Math.max(36, x(triggerMs))} y={14} text-anchor="middle">
              {clock}
            </text>
            <text x={LEFT} y={bottom + 16}>
              {second(fromMs - triggerMs)}
            </text>
            <text x={width} y={bottom + 16} text-anchor="end">
              {second(endMs - triggerMs)}
            </text>
            <text class="halo" x={width} y={14} text-anchor="end">
              {t.peakUpTo(formatRoundedNumber(strongest, localeSettings.locale))}
            </text>
          </>
        );
      }}
    </ResponsiveSvg>
  );
}
