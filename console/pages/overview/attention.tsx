import type { Alert } from '../../../contracts/api/alerts.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { serverNowMs } from '../../api/clock.ts';
import { LoadFailure, Loading } from '../../components/async-content.tsx';
import { DisconnectedNotice } from '../../components/disconnected-notice.tsx';
import { NewSensorsNotice } from '../../components/new-sensors-notice.tsx';
import { homeTexts } from '../../i18n/home.ts';
import { texts } from '../../i18n/texts.ts';
import { MAX_ACTIVE_ALERTS } from '../../live/active-alerts.ts';
import { groupIdOf, withoutTakenOver } from '../../live/causes.ts';
import { alertStreamStatus } from '../../live/live-alerts.ts';
import { Advice } from '../home/advice.tsx';
import { RecapCard } from '../home/recap-card.tsx';
import { StatusLine, type PresenceCounts } from '../home/status-line.tsx';
import { AlertCard } from './alert-card.tsx';
import { CurrentDrills } from './current-drills.tsx';
import { DemoNotice } from './demo.tsx';
import { SetupChecklist } from './setup-checklist.tsx';
import { sortForHome } from './urgency.ts';
import type { ActiveAlerts } from './use-active-alerts.ts';
import '../../styles/levels.css';
import './attention.css';

/** Further alerts get no card of their own, so that the rest of the page stays visible. */
const MAX_CARDS = 3;

export interface FrontPageProps {
  readonly active: ActiveAlerts;
  readonly platform: SystemStatus | undefined;
  readonly onSetupChange: () => void;
}

interface Props extends FrontPageProps {
  /** Undefined while unknown. */
  readonly counts: PresenceCounts | undefined;
  readonly isOnHome?: boolean;
}

/** The active alerts, the most urgent first; undefined while unknown. */
export const rankAlerts = ({ alerts }: ActiveAlerts): readonly Alert[] | undefined =>
  alerts && sortForHome(withoutTakenOver(alerts), serverNowMs());

/** What needs attention, above Home's sensors and beside the map. */
export function Attention({ active, platform, onSetupChange, counts, isOnHome = false }: Props) {
  const { isStale, error, reload, onAlertChange } = active;
  const ranked = rankAlerts(active);
  const alerts = ranked ?? [];
  const unshown = alerts.length - MAX_CARDS;
  const isDisconnected = alertStreamStatus.value.state === 'disconnected';
  return (
    <>
      <header class="page-head">
        <StatusLine alerts={ranked} isCertain={!isDisconnected && !isStale} counts={counts} isOnHome={isOnHome} />
        <NewSensorsNotice />
        <Advice />
      </header>
      <div class="lead">
        {alerts.slice(0, MAX_CARDS).map((alert) => (
          <AlertCard key={groupIdOf(alert) ?? alert.id} {...{ alert, onAlertChange, isOnHome }} />
        ))}
        {unshown > 0 && (
          <a class="more-alerts" href="/alerts?view=list">
            {alerts.length < MAX_ACTIVE_ALERTS ? homeTexts.value.moreAlerts(unshown) : texts.value.alerts.showAll}
          </a>
        )}
        {isOnHome && <RecapCard platform={platform} />}
        <CurrentDrills showsNext={!isOnHome} />
      </div>
      {isDisconnected && <DisconnectedNotice />}
      {ranked === undefined && (error === undefined ? <Loading /> : <LoadFailure error={error} reload={reload} />)}
      {ranked !== undefined && isStale && !isDisconnected && (
        <p class="stale" role="status">
          {texts.value.now.stale}
        </p>
      )}
      {/* A real alert must not be taken for part of the demo. */}
      {!alerts.some(({ status }) => status === 'Actual') && <DemoNotice platform={platform} />}
      <SetupChecklist onChange={onSetupChange} />
    </>
  );
}
