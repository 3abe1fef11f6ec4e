import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { Drill } from '../../../contracts/api/drills.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { now, serverNowMs } from '../../api/clock.ts';
import { needsAcknowledgement, describeAlertState } from '../../components/alert-banner.tsx';
import { summariseAlertEvidence } from '../../components/alert-text.ts';
import { LoadFailure, Loading } from '../../components/async-content.tsx';
import { DateTime } from '../../components/badges.tsx';
import { describeGroup, formatCauseTitle } from '../../components/cause-text.ts';
import { DisconnectedNotice } from '../../components/disconnected-notice.tsx';
import { summariseEarthquake } from '../../components/earthquake.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { NewSensorsNotice } from '../../components/new-sensors-notice.tsx';
import { currentWording } from '../../components/story/use-incident.ts';
import { useCurrentAndNextDrill } from '../../components/use-drills.ts';
import { formatDateTime } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { groupIdOf } from '../../live/causes.ts';
import { alertStreamStatus } from '../../live/live-alerts.ts';
import { AlertCard, MAX_CARDS } from './alert-card.tsx';
import { DemoNotice } from './demo.tsx';
import { Findings } from './findings.tsx';
import { Group } from './group.tsx';
import { MapDeviceList } from './map-device-list.tsx';
import { NoActiveAlerts } from './no-active-alerts.tsx';
import { ProblemSummary } from './problem-summary.tsx';
import { SetupChecklist } from './setup-checklist.tsx';
import { byPendingShaking } from '../../components/earthquake.ts';
import { byUrgency } from './urgency.ts';
import type { ActiveAlerts } from './use-active-alerts.ts';

interface Props {
  readonly active: ActiveAlerts;
  readonly platform: SystemStatus | undefined;
  readonly devices: readonly MapDevice[] | undefined;
  readonly onSetupChange: () => void;
}

/** Maximum rows per group; a link leads to the full list on the alerts page. */
const MAX_ROWS = 50;

/** The map's list in order of urgency: unacknowledged alerts, problems, then everything else. */
export function AlertsAndProblemsList({ active: source, platform, devices, onSetupChange }: Props) {
  const { alerts, isStale, onAlertChange } = source;
  const t = texts.value.now;
  const active = alerts ?? [];
  const unacknowledged = active.filter(needsAcknowledgement).sort(byUrgency).sort(byPendingShaking(serverNowMs()));
  const actual = unacknowledged.filter(({ status }) => status === 'Actual');
  const practice = unacknowledged.filter(({ status }) => status !== 'Actual');
  // Exercises and tests get full cards only if there is no actual alert.
  const [first, rest] = actual.length > 0 ? [actual, practice] : [practice, []];
  const answered = active.filter((alert) => !needsAcknowledgement(alert));
  // An earthquake's countdown matters after somebody has acknowledged it, so only another earthquake comes before it.
  const shaking = actual.some(isEarthquakeAlert)
    ? []
    : answered.filter((alert) => alert.status === 'Actual' && isEarthquakeAlert(alert));
  const acknowledged = answered.filter((alert) => !shaking.includes(alert));
  const { running = [], next = null } = useCurrentAndNextDrill() ?? {};
  const isDisconnected = alertStreamStatus.value.state === 'disconnected';
  const hasNoAlerts = alerts !== undefined && active.length === 0 && !isDisconnected && !isStale;
  return (
    <>
      {/* A real alert must not be taken for part of the demo. */}
      {!active.some(({ status }) => status === 'Actual') && <DemoNotice platform={platform} />}
      <div class="list">
        <AlertListState active={source} />
        <Group name={t.acknowledged} count={shaking.length}>
          <AlertRows alerts={shaking} />
        </Group>
        {first.length > 0 && <ProblemSummary />}
        {first.slice(0, MAX_CARDS).map((alert) => (
          <AlertCard key={groupIdOf(alert) ?? alert.id} alert={alert} onAlertChange={onAlertChange} />
        ))}
        <Group name={texts.value.alerts.title} count={first.length - MAX_CARDS}>
          <AlertRows alerts={first.slice(MAX_CARDS)} />
        </Group>
        <Findings level="problem" />
        <NewSensorsNotice />
        <SetupChecklist onChange={onSetupChange} />
        {hasNoAlerts && <NoActiveAlerts platform={platform} nextDrill={next} />}
        <Findings level="unknown" />
        <Findings level="warning" />
        <Group name={t.acknowledged} count={acknowledged.length}>
          <AlertRows alerts={acknowledged} />
        </Group>
        <Group name={t.exercises} count={rest.length + running.length}>
          {running.map((drill) => (
            <DrillRow key={drill.id} drill={drill} />
          ))}
          <AlertRows alerts={rest} />
        </Group>
        <Findings level="setup" />
        <Findings level="info" />
      </div>
      <MapDeviceList devices={isStale ? undefined : devices} platform={platform} />
    </>
  );
}

/** Says why the list of alerts may be incomplete; nothing while it is current. */
export function AlertListState({ active: { alerts, isStale, error, reload } }: Pick<Props, 'active'>) {
  const t = texts.value.now;
  const isDisconnected = alertStreamStatus.value.state === 'disconnected';
  return (
    <>
      {isDisconnected && <DisconnectedNotice />}
      {alerts === undefined && (error === undefined ? <Loading /> : <LoadFailure error={error} reload={reload} />)}
      {alerts !== undefined && isStale && !isDisconnected && (
        <p class="stale" role="status">
          {t.stale}
        </p>
      )}
    </>
  );
}

function AlertRows({ alerts }: { readonly alerts: readonly Alert[] }) {
  return (
    <>
      {alerts.slice(0, MAX_ROWS).map((alert) => (
        <AlertRow key={alert.id} alert={alert} />
      ))}
      {alerts.length > MAX_ROWS && (
        <li class="row">
          <a class="act" href="/alerts?view=list">
            {texts.value.alerts.showAll}
          </a>
        </li>
      )}
    </>
  );
}

export function DrillRow({ drill }: { readonly drill: Drill }) {
  const t = texts.value;
  const { id, name, answered, people, starts_at: startsAt } = drill;
  return (
    <li class="row exercise striped">
      <Icon name="severe-o" />
      <div>
        <h3>
          <span class="status status-exercise">{t.status.Exercise}</span> <a href={`/drills/${id}`}>{name}</a>
        </h3>
        <p>{t.drills.responded(answered, people)}</p>
      </div>
      <DateTime at={startsAt} />
    </li>
  );
}

function AlertRow({ alert }: { readonly alert: Alert }) {
  const t = texts.value;
  const { locale } = userLocale.value;
  const isActual = alert.status === 'Actual';
  const status = alert.status.toLowerCase();
  return (
    <li class={`row${isActual ? '' : ` ${status}`}${alert.status === 'Exercise' ? ' striped' : ''}`}>
      <span class={isActual ? `sev-${alert.severity.toLowerCase()}` : undefined}>
        <Icon name={severityIcon(alert.severity, alert.status)} />
      </span>
      <div>
        <h3>
          {!isActual && <span class={`status status-${status}`}>{t.status[alert.status]}</span>}
          <a href={`/alerts/${alert.id}`}>{formatCauseTitle({ ...alert, status: 'Actual' }, currentWording())}</a>
        </h3>
        {alert.shaking !== undefined && <p>{summariseEarthquake(alert, now.value, t, locale)}</p>}
        {!needsAcknowledgement(alert) ? (
          <p>{describeAlertState(alert, t, userLocale.value)}</p>
        ) : (
          alert.shaking === undefined && (
            <p>{describeGroup(alert, currentWording()) ?? summariseAlertEvidence(alert, t, locale, now.value)}</p>
          )
        )}
      </div>
      <time dateTime={alert.raised_at}>
        {!needsAcknowledgement(alert) && `${t.earthquake.raisedAt} `}
        {formatDateTime(Date.parse(alert.raised_at), userLocale.value, serverNowMs())}
      </time>
    </li>
  );
}
