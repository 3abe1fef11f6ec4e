import { deliveriesApi } from '../../contracts/api/endpoints/deliveries.ts';
import type { Delivery } from '../../contracts/api/notifications.ts';
import { serverNowMs } from '../api/clock.ts';
import { hasRole } from '../api/permissions.ts';
import { useApi } from '../api/use-api.ts';
import { formatNumber } from '../format/measures.ts';
import { roundDuration } from '../format/times.ts';
import type { Texts } from '../i18n/texts.ts';
import { valueTexts } from '../i18n/value.ts';

const REFRESH_INTERVAL_MS = 5000;
const MAX_DELIVERIES = 2000;

/** Polls the deliveries of an alert, or of its outage or recurrence if given; undefined while loading and after an error. */
export function useAlertDeliveries(alert: string, cause?: string): readonly Delivery[] | undefined {
  const { data, error } = useApi(deliveriesApi.list, {
    query: { ...(cause === undefined ? { alert } : { cause }), limit: MAX_DELIVERIES },
    intervalMs: REFRESH_INTERVAL_MS,
  });
  // Notifications are still sent while the database is down, so a cached count would be wrong.
  return error.value === undefined ? data.value?.items : undefined;
}

/** A channel is often named after its address or topic, so viewers get its type. */
export const channelNameOf = ({ name, kind }: Delivery['channel']): string =>
  hasRole('operator') ? name : valueTexts.value.notified.kinds[kind];

interface DeliveryStatistics {
  readonly all: number;
  readonly arrived: number;
  /** Median delivery delay in seconds; undefined if nothing has been delivered. */
  readonly medianS: number | undefined;
}

/**
 * Whether a delivery is planned for later, such as an escalation or a daily summary. A pending retry counts as overdue
 * instead.
 */
const isDeliveryScheduled = ({ state, attempts, due_at: dueAt }: Delivery): boolean =>
  state === 'waiting' && attempts.length === 0 && dueAt !== null && Date.parse(dueAt) > serverNowMs();

/** Whether a delivery should have arrived by now. */
export const isDeliveryDue = (delivery: Delivery): boolean =>
  delivery.state !== 'skipped' && !isDeliveryScheduled(delivery);

export function summariseDeliveries(deliveries: readonly Delivery[]): DeliveryStatistics {
  const times = deliveries
    .flatMap(({ done_at: doneAt, created_at: createdAt, first_due_at: dueAt = createdAt, state }) =>
      state === 'delivered' && doneAt !== null ? [(Date.parse(doneAt) - Date.parse(dueAt)) / 1000] : [],
    )
    .sort((a, b) => a - b);
  return { all: deliveries.length, arrived: times.length, medianS: times[Math.floor((times.length - 1) / 2)] };
}

/** Formats a delay, with tenths of a second below 10 s. */
export const formatDelay = (seconds: number, t: Texts, locale: string): string =>
  seconds < 10 ? `${formatNumber(seconds, locale, 1)} s` : t.span(roundDuration(seconds));
