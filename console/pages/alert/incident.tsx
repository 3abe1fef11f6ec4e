/** The other alerts of an alert's incident: the one that it follows, and how the incident went on. */
import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { describeEnd } from '../../components/alert-text.ts';
import { describePredecessor } from '../../components/story/story-lines.ts';
import { texts } from '../../i18n/texts.ts';
import { formatFactTime } from './alert-facts.tsx';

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
