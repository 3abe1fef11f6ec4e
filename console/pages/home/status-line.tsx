import type { Alert } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import type { SensorCounts } from '../../../contracts/api/overview.ts';
import { useApi } from '../../api/use-api.ts';
import { MAP_PATH } from '../../app/front-page.ts';
import { formatAlertTitle, startedMsOf } from '../../components/alert-text.ts';
import { DateTime } from '../../components/badges.tsx';
import { formatNumber } from '../../format/measures.ts';
import { homeTexts } from '../../i18n/home.ts';
import { overviewTexts } from '../../i18n/overview.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { MAX_ACTIVE_ALERTS } from '../../live/active-alerts.ts';
import { health } from '../../live/health.ts';
import { overview } from '../../live/overview.ts';
import { isPresenceUnknown } from '../overview/devices-online.ts';

export type PresenceCounts = Pick<SensorCounts, 'devices' | 'online' | 'maintenance'>;

/** `14 of 15 online · 1 in maintenance` */
export function describePresence({ devices, online, maintenance }: PresenceCounts): string {
  const t = homeTexts.value;
  if (online < devices && isPresenceUnknown(health.value?.findings ?? [])) return texts.value.now.deviceStatusUnknown;
  const number = (count: number): string => formatNumber(count, userLocale.value.locale);
  const presence = t.online(number(online), number(devices));
  return maintenance === 0 ? presence : `${presence} · ${t.inMaintenance(maintenance)}`;
}

interface Props {
  readonly alerts: readonly Alert[] | undefined;
  /** Whether the list of alerts is known to be complete. */
  readonly isCertain: boolean;
  /** Undefined while unknown. */
  readonly counts: PresenceCounts | undefined;
  /** There, the counts leave out the stations. */
  readonly isOnHome: boolean;
}

export function StatusLine({ alerts, isCertain, counts, isOnHome }: Props) {
  const stations = isOnHome ? (overview.value?.stations ?? 0) : 0;
  return (
    <div class="status-line">
      <h1>{headingOf(alerts, isCertain, isOnHome)}</h1>
      {counts !== undefined && counts.devices > 0 && <span class="soft">{describePresence(counts)}</span>}
      {stations > 0 && (
        <a class="soft wide" href={MAP_PATH}>
          {homeTexts.value.stationsOnMap(stations)}
        </a>
      )}
      {isCertain && alerts?.length === 0 && <LastAlert />}
    </div>
  );
}

/** Exercises are counted only while no actual alert is active, so that they never inflate the number. */
function headingOf(alerts: readonly Alert[] | undefined, isCertain: boolean, isOnHome: boolean): string {
  const t = homeTexts.value;
  if (alerts === undefined) return isOnHome ? texts.value.frame.home : overviewTexts.value.views.map;
  const actual = alerts.filter(({ status }) => status === 'Actual').length;
  if (actual > 0) return alerts.length < MAX_ACTIVE_ALERTS ? t.activeAlerts(actual) : t.manyAlerts(actual);
  if (alerts.length > 0) return t[overview.value?.only_demo === true ? 'demoAlerts' : 'exercises'](alerts.length);
  return isCertain ? texts.value.now.noActiveAlerts : t.alertsUnknown;
}

function LastAlert() {
  const t = texts.value;
  const last = useApi(alertsApi.list, { query: { group: 'incident', limit: 1 } }).data.value?.items[0];
  if (last === undefined) return null;
  return (
    <span class="soft last-alert">
      {t.now.lastAlert}:{' '}
      <a href={`/alerts/${last.id}`} title={formatAlertTitle(last, t)}>
        <DateTime at={new Date(startedMsOf(last)).toISOString()} />
      </a>
    </span>
  );
}
