/** The other alerts of an alert's incident: the one that it follows, and how the incident went on. */
import { useEffect } from 'preact/hooks';
import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { useApi } from '../../api/use-api.ts';
import { describeEnd } from '../../components/alert-text.ts';
import { texts } from '../../i18n/texts.ts';
import { alertChangeCount } from '../../live/live-alerts.ts';
import { formatFactTime } from './alert-facts.tsx';
import { describePredecessor } from './timeline-events.ts';

const MAX_ALERTS = 200;
/** The stream does not carry the past alert of a recovery during maintenance. */
const REFRESH_INTERVAL_MS = 30_000;

/** Empty while they load, and for an alert that can have no neighbour. */
export function useIncidentAlerts(alert: Alert | undefined): readonly Alert[] {
  const { incident, follows, state } = alert ?? {};
  const alerts = useApi(alertsApi.list, {
    query: { incident, limit: MAX_ALERTS },
    enabled: incident !== undefined && (follows !== undefined || state === 'cancelled'),
    intervalMs: REFRESH_INTERVAL_MS,
  });
  const changes = alertChangeCount.value;
  useEffect(() => {
    if (changes > 0) alerts.refresh();
  }, [changes]);
  return alerts.current()?.items ?? [];
}

function findNewest(alert: Alert, incident: readonly Alert[]): Alert {
  const next = incident.find(({ follows }) => follows === alert.id);
  return next === undefined ? alert : findNewest(next, incident);
}

export function IncidentLinks({ alert, incident }: { readonly alert: Alert; readonly incident: readonly Alert[] }) {
  const t = texts.value;
  const newest = findNewest(alert, incident);
  const laterId = newest === alert ? alert.replaced_by : newest.id;
  const endedAt = periodOf(newest)?.ended_at ?? newest.ended_at;
  const outcome =
    endedAt === null ? t.incident.stillActive : t.incident.outcome(describeEnd(newest, t), formatFactTime(endedAt));
  return (
    <>
      {alert.follows !== undefined && (
        <p class="small">
          <a class="link" href={`/alerts/${alert.follows}`}>
            {describePredecessor(alert, t)}
          </a>
        </p>
      )}
      {laterId !== undefined && (
        <p class="why">
          <a class="link" href={`/alerts/${laterId}`}>
            {t.incident.wentOn}
          </a>
          . {newest !== alert && outcome}
        </p>
      )}
    </>
  );
}
