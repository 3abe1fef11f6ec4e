import type { DeviceActivity, DeviceOverview } from '../../../contracts/api/devices.ts';
import { now } from '../../api/clock.ts';
import { formatQuantity, formatReading } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { peakAmplitude } from '../../components/trace.ts';
import { reader, texts } from '../../i18n/texts.ts';

interface LatestValueProps {
  readonly latest: DeviceOverview['latest'];
  readonly activity: DeviceActivity | undefined;
}

/**
 * The latest reading and its age. Accelerometers show their recent peak, because one sample of one axis is meaningless.
 */
export function LatestValue({ latest, activity }: LatestValueProps) {
  const t = texts.value;
  const { locale } = reader.value;
  if (activity?.unit === 'm/s2' && activity.peaks.some((peak) => peak !== null)) {
    return (
      <>
        {formatQuantity(peakAmplitude(activity.peaks), activity.unit, locale)}
        <span class="why">{t.devices.peak(t.span(roundDuration(activity.peaks.length * activity.step_s)))}</span>
      </>
    );
  }
  if (latest === undefined || latest.unit === 'm/s2') return <span class="quiet">–</span>;
  return (
    <>
      <span title={latest.metric}>{formatReading(latest.value, latest.unit, locale)}</span>
      <time class="why" dateTime={latest.at}>
        {t.ago(roundDuration((now.value - Date.parse(latest.at)) / 1000))}
      </time>
    </>
  );
}
