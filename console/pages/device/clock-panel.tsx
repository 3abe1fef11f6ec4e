import type { DeviceClockStatus } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { useApi } from '../../api/use-api.ts';
import { Panel } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatTimeOfDay, roundDuration } from '../../format/times.ts';
import { ResponsiveSvg } from '../../components/plot.tsx';
import { linePath, peakAmplitude } from '../../components/trace.ts';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';

const REFRESH_INTERVAL_MS = 10_000;
const LEFT = 48;
const HEIGHT = 112;
const HALF = 44;
const MIDDLE = 52;
/** Minimum pixel height of the tolerance band at which its three grid lines can be labelled. */
const MIN_BAND_HEIGHT = 28;

export function ClockPanel({ id }: { readonly id: string }) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const loaded = useApi(devicesApi.getClock, { params: { id }, intervalMs: REFRESH_INTERVAL_MS });
  const clock = loaded.data.value;
  if (clock === undefined) return null;
  const { behind_ms: behindMs, samples, tolerance_ms: toleranceMs } = clock;
  return (
    <Panel id="clock" title={t.device.clock} aside={samples.length > 0 && t.device.lastMessages(samples.length)}>
      <p class="body">
        {behindMs === null ? t.device.clockUnknown : <b>{describeOffset(behindMs, t, locale)}</b>}{' '}
        {toleranceMs !== null && t.device.quorumTolerance(formatDuration(toleranceMs, t, locale))}
      </p>
      {samples.length > 1 && (
        <div class="body">
          <OffsetPlot clock={clock} />
        </div>
      )}
    </Panel>
  );
}

function describeOffset(behindMs: number, t: Texts, locale: string): string {
  // Signing times are whole seconds, so an exact clock appears up to a second behind.
  if (behindMs > -1 && behindMs < 1000) return t.device.clockInSync;
  return t.device.clockOffsetSentence(t.clockOffset(formatDuration(Math.abs(behindMs), t, locale), behindMs > 0));
}

/** Formats a duration as `20 ms`, `1.2 s` or `32 min`. */
function formatDuration(ms: number, t: Texts, locale: string): string {
  if (ms < 1000) return `${formatNumber(ms, locale)} ms`;
  return ms < 90_000 ? `${formatNumber(ms / 1000, locale, 1)} s` : t.span(roundDuration(ms / 1000));
}

/** Plots the device's clock offset over time against the tolerance of the quorum rules. */
function OffsetPlot({ clock: { samples, tolerance_ms: toleranceMs } }: { readonly clock: DeviceClockStatus }) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const ahead = samples.map(({ behind_ms: ms }) => -ms);
  const fullScale = Math.max(peakAmplitude(ahead), toleranceMs ?? 1000) * 1.2 || 1;
  const y = (ms: number): number => MIDDLE - (ms / fullScale) * HALF;
  const line = toleranceMs ?? fullScale / 1.2;
  const ends = [samples[0]?.at, samples.at(-1)?.at].map((at) =>
    !at ? '' : formatTimeOfDay(Date.parse(at), userLocale.value, 'minute'),
  );
  const range = [Math.min(...ahead), Math.max(...ahead)].map((ms) => formatDuration(Math.abs(ms), t, locale));
  return (
    <ResponsiveSvg label={t.device.clockLabel(range[0] ?? '', range[1] ?? '')} height={HEIGHT}>
      {(width) => {
        const x = (index: number): number => LEFT + (index / (samples.length - 1)) * (width - LEFT);
        return (
          <>
            {toleranceMs !== null && (
              <rect x={LEFT} y={y(line)} width={width - LEFT} height={y(-line) - y(line)} fill="var(--hover)" />
            )}
            {(y(-line) - y(line) < MIN_BAND_HEIGHT ? [0] : [line, 0, -line]).map((ms) => (
              <g key={ms}>
                <path class="grid" d={`M${LEFT} ${y(ms)}H${width}`} />
                <text x={LEFT - 6} y={y(ms) + 4} text-anchor="end">
                  {ms === 0 ? '0' : `${ms > 0 ? '+' : '−'}${formatNumber(Math.abs(ms) / 1000, locale, 1)} s`}
                </text>
              </g>
            ))}
            <path class="trace" d={linePath(ahead, x, y)} />
            <text x={LEFT} y={HEIGHT - 1}>
              {ends[0]}
            </text>
            <text x={width} y={HEIGHT - 1} text-anchor="end">
              {ends[1]}
            </text>
          </>
        );
      }}
    </ResponsiveSvg>
  );
}
