import type { Gateway } from '../../../contracts/api/gateways.ts';
import type { HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { now } from '../../api/clock.ts';
import { Icon } from '../../components/icon.tsx';
import { titleOf } from '../../components/metric/metric-actions.ts';
import { formatNumber } from '../../format/measures.ts';
import { roundDuration } from '../../format/times.ts';
import { formatValue } from '../../format/values.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { asSent } from './inbox/sent-values.ts';

const DEVICE_STATES = { pending: 'late', online: 'online', offline: 'silent', revoked: 'disabled' } as const;

export function GatewayStateBadge({ state }: Pick<Gateway, 'state'>) {
  return (
    <span class={`state state-${DEVICE_STATES[state]}`}>
      <Icon name={DEVICE_STATES[state]} />
      {gatewayTexts.value.states[state]}
    </span>
  );
}

/** What keeps an online gateway from passing readings on. */
export function GatewayFaults({ state, status }: Pick<Gateway, 'state' | 'status'>) {
  if (state !== 'online' || status === null) return null;
  const t = gatewayTexts.value;
  const faults = [
    ...status.inputs.filter(({ connected }) => !connected).map(({ address }) => `${t.disconnected}: ${address}`),
    ...(status.ingest_error === null ? [] : [t.deliveryError]),
  ];
  return (
    <>
      {faults.map((fault) => (
        <p key={fault} class="small">
          <Icon name="cross" /> {fault}
        </p>
      ))}
    </>
  );
}

/** A component, so that the ticking clock does not render the whole table again. */
export function TimeAgo({ ms }: { readonly ms: number }) {
  return <>{texts.value.ago(roundDuration(Math.max(0, now.value - ms) / 1000))}</>;
}

export function formatQueue({ status, state }: Gateway): string {
  if (status === null || state === 'revoked') return '';
  const t = gatewayTexts.value;
  const { readings, backlog_hours: used, capacity_hours: capacity } = status.queue;
  const hours = (value: number): string => formatNumber(value, userLocale.value.locale, value < 10 ? 1 : 0);
  return [
    readings === 0 ? t.queueEmpty : t.queued(hours(used)),
    ...(capacity === null ? [] : [t.capacity(hours(capacity))]),
  ].join(', ');
}

export const hasOnlyFeeds = ({ status }: Pick<Gateway, 'status'>): boolean =>
  status !== null && status.inputs.length > 0 && status.inputs.every(({ kind }) => kind === 'seedlink');

export const isMotion = (metric: string): boolean => /^(acc|vel)_[xyz]$/.test(metric);

type ListedValue = HeardSensor['values'][number] & { readonly display_unit?: string | undefined };

/** A value that is only heard has no display unit yet, and is shown as it is sent. */
export const formatHeardValue = (heard: ListedValue): string =>
  formatValue(heard.value, { display_unit: asSent(heard).unit, ...heard });

export function ValueList({ values }: { readonly values: readonly ListedValue[] }) {
  return (
    <>
      {values.map((heard, index) => (
        <span key={index} class="value">
          <bdi class="soft">{titleOf(heard.metric, heard.label)}</bdi> {formatHeardValue(heard)}
        </span>
      ))}
    </>
  );
}
