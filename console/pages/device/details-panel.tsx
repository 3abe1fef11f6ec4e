import type { ComponentChildren } from 'preact';
import type { Device } from '../../../contracts/api/devices.ts';
import { Panel } from '../../components/layout.tsx';
import { formatMetrics, formatNumber, formatPosition, formatPercent } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

/** The device's properties; empty ones are omitted. */
export function DeviceDetailsPanel({ device }: { readonly device: Device }) {
  const t = texts.value.device;
  const { locale } = userLocale.value;
  const { position, metrics, rules, zones, tags, availability } = device;
  const perS = metrics.reduce((sum, { per_s: each }) => sum + (each ?? 0), 0);
  const names = formatMetrics(metrics.map(({ name }) => name));
  const facts: readonly (readonly [string, ComponentChildren])[] = [
    [t.zone, zones.map(({ name }) => name).join(', ')],
    [t.location, position === null ? '' : placeOf(position, locale)],
    [t.site, device.site],
    [t.owner, device.owner],
    [t.alertMode, texts.value.status[device.status]],
    [t.metrics, perS > 0 ? t.perSecond(formatNumber(perS, locale, perS < 10 ? 1 : 0), names) : names],
    [texts.value.sensorHealth.interval, intervalOf(device)],
    [t.tags, tags.join(', ')],
    [
      t.rules,
      rules.length > 0 &&
        rules.map(({ id, headline }) => (
          <span key={id} class="one">
            <a href={`/rules/${encodeURIComponent(id)}`} title={headline}>
              {id}
            </a>
          </span>
        )),
    ],
    [t.availability, availability === null ? '' : t.ofMonth(formatPercent(availability, locale))],
  ];
  return (
    <Panel id="facts" class="facts-panel" title={t.about}>
      <dl class="facts body">
        {facts
          .filter(([, value]) => value !== null && value !== '' && value !== false)
          .map(([name, value]) => (
            <>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </>
          ))}
      </dl>
    </Panel>
  );
}

function intervalOf({ report_interval_s: setS, learned_interval_s: learnedS }: Device): string {
  const t = texts.value;
  if (typeof setS === 'number') return t.span(roundDuration(setS));
  return typeof learnedS === 'number' ? t.sensorHealth.automatic(t.span(roundDuration(learnedS))) : '';
}

function placeOf(position: NonNullable<Device['position']>, locale: string): string {
  const { lat, lon } = pointToPosition(position);
  return formatPosition(lat, lon, locale, 3);
}
