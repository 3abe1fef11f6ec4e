import { useEffect } from 'preact/hooks';
import type { Alert } from '../../contracts/api/alerts.ts';
import { isEarthquakeAlert } from '../../core/alerts/is-earthquake.ts';
import { now } from '../api/clock.ts';
import { currentUser, missingCredential } from '../api/session.ts';
import { useResource } from '../api/use-resource.ts';
import { formatCauseTitle } from '../components/cause-text.ts';
import {
  byPendingShaking,
  compareAlertsByPriority,
  describeExpectedShaking,
  selectSummaryPlace,
} from '../components/earthquake.ts';
import { Icon, severityIcon } from '../components/icon.tsx';
import { activeAlertTexts } from '../i18n/active-alerts.ts';
import { texts, userLocale } from '../i18n/texts.ts';
import { activeAlertCount, activeAlerts, causesIntervalMs, loadActiveCauses } from '../live/active-alerts.ts';
import { byAlertGravity } from '../live/causes.ts';
import { alertChangeCount, latestAlertMessages } from '../live/live-alerts.ts';
import { applyAlertMessages } from '../live/streamed-alerts.ts';
import { soundNewAlerts } from './alert-sound.ts';
import { currentUrl } from './router.ts';

/** The stream keeps the list current, also while the API is down. The API adds names, and alerts from before. */
function useActiveAlertTracking(): void {
  const enabled = Boolean(currentUser.value) && missingCredential.value === undefined;
  const list = useResource(enabled ? 'causes' : undefined, loadActiveCauses, causesIntervalMs);
  const listed = list.data.value;
  const changes = alertChangeCount.value;
  useEffect(() => {
    if (enabled && changes > 0) list.refresh();
  }, [changes]);
  useEffect(() => {
    activeAlerts.value = applyAlertMessages(listed ?? [], latestAlertMessages.values(), (device) => device);
  }, [listed, changes]);
  useEffect(() => () => void (activeAlerts.value = []), []);
  useEffect(soundNewAlerts, []);
}

/** Actual alerts first, then earthquakes, then shaking that is still to come, then unacknowledged ones, then the gravest. */
const byUrgency = (nowMs: number) => (a: Alert, b: Alert) =>
  Number(b.status === 'Actual') - Number(a.status === 'Actual') ||
  Number(isEarthquakeAlert(b)) - Number(isEarthquakeAlert(a)) ||
  byPendingShaking(nowMs)(a, b) ||
  Number(b.acknowledged === null) - Number(a.acknowledged === null) ||
  (isEarthquakeAlert(a) ? compareAlertsByPriority(a, b) : byAlertGravity(a, b));

/**
 * The alerts that the strip may show on a page. The front page shows all of them itself. Over the list of alerts, or
 * over another alert's own bar, only an earthquake is worth the confusion.
 */
function selectForPage(alerts: readonly Alert[], pathname: string): readonly Alert[] {
  if (pathname === '/') return [];
  const others = alerts.filter(({ id }) => pathname !== `/alerts/${id}`);
  return pathname.startsWith('/alerts') ? others.filter(isEarthquakeAlert) : others;
}

/** The most urgent active alert. */
export function AlertStrip() {
  useActiveAlertTracking();
  const alerts = selectForPage(activeAlerts.value, currentUrl.value.pathname);
  return alerts.length === 0 ? null : <Strip alerts={alerts} />;
}

function Strip({ alerts }: { readonly alerts: readonly Alert[] }) {
  const t = texts.value;
  const [alert] = alerts.toSorted(byUrgency(now.value));
  if (alert === undefined) return null;
  const place = selectSummaryPlace(alert, now.value);
  const variant = (alert.status === 'Actual' ? alert.severity : alert.status).toLowerCase();
  return (
    <aside
      class={`alert-strip band-${variant}${alert.acknowledged === null ? '' : ' muted'}`}
      aria-label={activeAlertTexts.value.region}
    >
      <Icon name={severityIcon(alert.severity, alert.status)} />
      <a href={`/alerts/${alert.id}`}>
        <b>{formatCauseTitle({ ...alert, site: undefined }, { t, settings: userLocale.value, nowMs: now.value })}</b>{' '}
        <span>
          {place === undefined ? t.severity[alert.severity] : describeExpectedShaking(alert, place, now.value, t)}
        </span>
      </a>
      {alerts.length > 1 && <a href="/alerts?view=list">{activeAlertTexts.value.more(alerts.length - 1)}</a>}
    </aside>
  );
}

/** Attributes for a navigation link to the alerts. CSS draws the count, so the link keeps its name. */
export function alertCountAttributes(): object {
  const { count, isActual } = activeAlertCount.value;
  if (count === 0) return {};
  const title = activeAlertTexts.value[isActual ? 'count' : 'exercises'](count);
  return { title, 'data-count': count, class: isActual ? 'counted' : 'counted exercises' };
}
