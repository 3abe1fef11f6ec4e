import { useEffect } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { deliveriesApi } from '../../../contracts/api/endpoints/deliveries.ts';
import { callApi } from '../../api/api.ts';
import { now, serverNowMs } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { storyTexts } from '../../i18n/story/texts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { isCauseOpen } from '../../live/active-alerts.ts';
import { withCauseAcknowledgement } from '../../live/causes.ts';
import { alertChangeCount } from '../../live/live-alerts.ts';
import type { AlertListener } from '../acknowledge-alert.ts';
import { toIncident, type Incident, type Wording } from './story-model.ts';

/** Each alert takes a request. */
const MAX_ALERTS = 20;
const LIVE_INTERVAL_MS = 5000;
/** The stream carries neither comments nor the past alert of a recovery during maintenance. */
const SETTLED_INTERVAL_MS = 30_000;
const SETTLING_MS = 15_000;

/** Peaks and notifications change without a new version of the alert, and for a while after its end. */
const isLive = (alert: AlertDetails): boolean =>
  isCauseOpen(alert) || serverNowMs() - Date.parse(alert.updated_at) < SETTLING_MS;

const alertIntervalMs = (alert: AlertDetails | undefined): number =>
  alert?.excursion !== undefined && isLive(alert) ? LIVE_INTERVAL_MS : SETTLED_INTERVAL_MS;

const othersIntervalMs = (alerts: readonly AlertDetails[] = []): number =>
  Math.min(SETTLED_INTERVAL_MS, ...alerts.map(alertIntervalMs));

async function loadOtherAlerts(id: string, incident: string | undefined, signal: AbortSignal): Promise<AlertDetails[]> {
  const { items } = await callApi(alertsApi.list, { query: { incident, limit: MAX_ALERTS }, signal });
  const others = items.filter((each) => each.id !== id);
  return await Promise.all(others.map((each) => callApi(alertsApi.get, { params: { id: each.id }, signal })));
}

export interface Story {
  /** The alert that was asked for. */
  readonly alert: AlertDetails;
  /** Its other alerts may follow later. */
  readonly incident: Incident;
  /** Whether the other alerts and the notifications have loaded, or failed to. */
  readonly isLoaded: boolean;
  readonly refresh: () => void;
  readonly onAlertChange: AlertListener;
}

/** Loads the incident that an alert belongs to, and keeps it current. `story` is undefined until the alert has loaded. */
export function useStory(id: string) {
  const details = useResource(
    id,
    async (signal) => withCauseAcknowledgement(await callApi(alertsApi.get, { params: { id }, signal })),
    alertIntervalMs,
  );
  const alert = details.current();
  const mayHaveOthers = alert?.incident !== undefined && (alert.follows !== undefined || alert.state === 'cancelled');
  const others = useResource(
    mayHaveOthers ? id : undefined,
    (signal) => loadOtherAlerts(id, alert?.incident, signal),
    othersIntervalMs,
  );
  const otherAlerts = others.current() ?? [];
  const isSettled = alert !== undefined && ![alert, ...otherAlerts].some(isLive);
  const notices = useApi(deliveriesApi.listNotices, {
    params: { id },
    intervalMs: isSettled ? SETTLED_INTERVAL_MS : LIVE_INTERVAL_MS,
  });
  const refreshAlerts = (): void => {
    details.refresh();
    if (mayHaveOthers) others.refresh();
  };
  const changes = alertChangeCount.value;
  useEffect(() => {
    if (changes > 0) refreshAlerts();
  }, [changes]);
  // Notifications are still sent while the database is down, so an earlier answer would be wrong.
  const known = notices.error.value === undefined ? notices.current() : undefined;
  const story: Story | undefined = alert && {
    alert,
    incident: toIncident(alert, otherAlerts, known),
    isLoaded: hasAnswered(notices) && (!mayHaveOthers || hasAnswered(others)),
    refresh: () => {
      refreshAlerts();
      notices.refresh();
    },
    onAlertChange: (changed) => {
      const update = (shown: AlertDetails) => (shown.id === changed.id ? { ...shown, ...changed } : shown);
      details.mutate(update);
      others.mutate((alerts) => alerts.map(update));
    },
  };
  return { story, error: details.error.value, reload: details.reload };
}

const hasAnswered = <T>({ current, error }: AsyncResource<T>): boolean =>
  current() !== undefined || error.value !== undefined;

export const currentWording = (): Wording => ({
  t: texts.value,
  words: storyTexts.value,
  settings: userLocale.value,
  nowMs: now.value,
});
