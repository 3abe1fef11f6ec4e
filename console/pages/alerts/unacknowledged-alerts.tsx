import { useEffect } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { now } from '../../api/clock.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { AlertActions } from '../../components/alert-actions.tsx';
import { needsAcknowledgement, AlertBanner } from '../../components/alert-banner.tsx';
import { summariseAlertEvidence } from '../../components/alert-text.ts';
import { describeGroup, formatCauseTitle } from '../../components/cause-text.ts';
import { currentWording } from '../../components/story/use-incident.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { causesIntervalMs, loadActiveCauses } from '../../live/active-alerts.ts';
import { groupIdOf, withoutTakenOver } from '../../live/causes.ts';
import { alertChangeCount, alertStreamStatus } from '../../live/live-alerts.ts';
import { sortForHome } from '../overview/urgency.ts';

const MAX_CARDS = 3;

/** Counts the active alerts, whatever the filters say, and has a card for the worst that nobody has acknowledged. */
export function UnacknowledgedAlerts() {
  const active = useResource('active', loadActiveCauses, causesIntervalMs);
  const changes = alertChangeCount.value;
  useEffect(() => (changes > 0 ? active.refresh() : undefined), [changes]);
  if (active.data.value === undefined) return null;
  const alerts = withoutTakenOver(active.data.value);
  const open = sortForHome(alerts.filter(needsAcknowledgement), now.peek());
  return (
    <>
      {alertStreamStatus.value.state !== 'disconnected' && (
        <p class="soft">{texts.value.alerts.summary(alerts.length, open.length)}</p>
      )}
      {open.slice(0, MAX_CARDS).map((alert) => (
        <UnacknowledgedAlert
          key={groupIdOf(alert) ?? alert.id}
          alert={alert}
          onAlertChange={(changed) => replaceAlert(active, changed)}
        />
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
  const title = formatCauseTitle(alert, currentWording());
  return (
    <section class={`panel open${alert.status === 'Actual' ? '' : ' is-exercise'}`} aria-label={title}>
      <AlertBanner alert={alert} alwaysShowState />
      <div class="inside">
        <h2>
          <a href={`/alerts/${alert.id}`}>{title}</a>
        </h2>
        <p>
          {describeGroup(alert, currentWording()) ??
            summariseAlertEvidence(alert, t, userLocale.value.locale, now.value)}
        </p>
        <AlertActions alert={alert} onAlertChange={onAlertChange} />
      </div>
    </section>
  );
}
