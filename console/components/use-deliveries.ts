import { deliveriesSchema, type Delivery } from '../../contracts/api/notifications.ts';
import { ask, withQuery } from '../api/api.ts';
import { nowMs } from '../api/clock.ts';
import { useResource } from '../api/use-resource.ts';
import { formatNumber } from '../format/measures.ts';
import { spanOf } from '../format/times.ts';
import type { Texts } from '../i18n/texts.ts';
import { halfNotifiedAt } from './half-notified.ts';

const EVERY_MS = 5000;
const MOST = 2000;

/** Messages about an alert; undefined while that is not known. */
export function useDeliveries(alert: string): readonly Delivery[] | undefined {
  const path = withQuery('/v1/deliveries', { alert, limit: MOST });
  const { data, error } = useResource(`${alert} told`, (signal) => ask(deliveriesSchema, path, { signal }), EVERY_MS);
  // Notifications go out without the database, so an old count would be wrong.
  return error.value === undefined ? data.value?.items : undefined;
}

interface ToldFigures {
  readonly all: number;
  readonly arrived: number;
  /** Half of those that arrived took no longer; undefined where none has. */
  readonly halfS: number | undefined;
}

/** Planned for later, such as an escalation or a daily summary. A retry is not scheduled: it is missing. */
export const isScheduled = ({ state, attempts, due_at: dueAt }: Delivery): boolean =>
  state === 'waiting' && attempts.length === 0 && dueAt !== null && Date.parse(dueAt) > nowMs();

/** Whether it should have arrived by now. */
export const wasMeant = (delivery: Delivery): boolean => delivery.state !== 'skipped' && !isScheduled(delivery);

export function figuresOf(deliveries: readonly Delivery[]): ToldFigures {
  const times = deliveries
    .flatMap(({ done_at: doneAt, created_at: createdAt, state }) =>
      state === 'delivered' && doneAt !== null ? [(Date.parse(doneAt) - Date.parse(createdAt)) / 1000] : [],
    )
    .sort((a, b) => a - b);
  return { all: deliveries.length, arrived: times.length, halfS: times[Math.floor((times.length - 1) / 2)] };
}

/** Undefined if the list was cut off: it lacks the oldest messages. */
export const halfToldAt = (deliveries: readonly Delivery[]): number | undefined =>
  deliveries.length < MOST ? halfNotifiedAt(deliveries.filter(wasMeant)) : undefined;

/** With tenths while they matter. */
export const formatWait = (seconds: number, t: Texts, locale: string): string =>
  seconds < 10 ? `${formatNumber(seconds, locale, 1)} s` : t.span(spanOf(seconds));
