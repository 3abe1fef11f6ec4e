import { useEffect } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { AlertActions } from '../../components/alert-actions.tsx';
import { needsAcknowledgement, AlertBanner } from '../../components/alert-banner.tsx';
import { summariseAlertEvidence, formatAlertTitleWithSite } from '../../components/alert-text.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { withoutTakenOver } from '../../live/active-alerts.ts';
import { alertChangeCount, alertStreamStatus } from '../../live/live-alerts.ts';
import { REFRESH_INTERVAL_MS } from './alert-scope.ts';
import { worstFirst } from './alert-table.tsx';

const MAX_CARDS = 3;

/** Counts the active alerts, whatever the filters say, and has a card for the worst that nobody has acknowledged. */
export function UnacknowledgedAlerts() {
  const active = useResource<readonly Alert[]>(
    'active',
    async (signal) => (await callApi(alertsApi.list, { query: { state: 'active', limit: 200 }, signal })).items,
    REFRESH_INTERVAL_MS,
  );
  const changes = alertChangeCount.value;
  useEffect(() => (changes > 0 ? active.refresh() : undefined), [changes]);
  if (active.data.value === undefined) return null;
  const alerts = withoutTakenOver(active.data.value);
  const open = worstFirst(alerts.filter(needsAcknowledgement));
  return (
    <>
      {alertStreamStatus.value.state !== 'disconnected' && (
        <p class="soft">{texts.value.alerts.summary(alerts.length, open.length)}</p>
      )}
      {open.slice(0, MAX_CARDS).map((alert) => (
        <UnacknowledgedAlert key={alert.id} alert={alert} onAlertChange={(changed) => replaceAlert(active, changed)} />
      ))}
    </>
  );
}

function replaceAlert(active: AsyncResource<readonly Alert[]>, changed: Alert): void {
  active.mutate((activeAlerts) => activeAlerts.map((alert) => (alert.id === changed.id ? changed : alert)));
}

function UnacknowledgedAlert({
  alert,
  onAlertChange,
}: {
  readonly alert: Alert;
  readonly onAlertChange: (alert: Alert) => void;
}) {
  const t = texts.value;
  const title = formatAlertTitleWithSite(alert, t);
  return (
    <section class={`panel open${alert.status === 'Actual' ? '' : ' is-exercise'}`} aria-label={title}>
      <AlertBanner alert={alert} alwaysShowState />
      <div class="inside">
        <h2>
          <a href={`/alerts/${alert.id}`}>{title}</a>
        </h2>
        <p>{summariseAlertEvidence(alert, t, userLocale.value.locale, now.value)}</p>
        <AlertActions alert={alert} onAlertChange={onAlertChange} />
      </div>
    </section>
  );
}
