import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { Drill } from '../../../contracts/api/drills.ts';
import type { HealthFinding } from '../../../contracts/api/health.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { now, serverNowMs } from '../../api/clock.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { currentUser } from '../../api/session.ts';
import { needsAcknowledgement, describeAlertState } from '../../components/alert-banner.tsx';
import { summariseAlertEvidence, formatAlertTitleWithSite } from '../../components/alert-text.ts';
import { LoadFailure, Loading } from '../../components/async-content.tsx';
import { DateTime } from '../../components/badges.tsx';
import { DisconnectedNotice } from '../../components/disconnected-notice.tsx';
import { summariseEarthquake } from '../../components/earthquake.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { NewSensorsNotice } from '../../components/new-sensors-notice.tsx';
import { useCurrentAndNextDrill } from '../../components/use-drills.ts';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { healthTexts } from '../../i18n/health.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { health, capitalise } from '../../live/health.ts';
import { alertStreamStatus } from '../../live/live-alerts.ts';
import { AlertCard } from './alert-card.tsx';
import { DemoNotice } from './demo.tsx';
import { MapDeviceList } from './map-device-list.tsx';
import { NoActiveAlerts } from './no-active-alerts.tsx';
import { ProblemSummary } from './problem-summary.tsx';
import { isInChecklist, SetupChecklist } from './setup-checklist.tsx';
import { byPendingShaking } from '../../components/earthquake.ts';
import { byUrgency } from './urgency.ts';

const ICONS = { problem: 'severe', unknown: 'silent', setup: 'plus', warning: 'warning', info: 'clock' } as const;
const ROUTING_CODES = new Set([
  'no-channel',
  'no-route',
  'no-recipient',
  'channels-failing',
  'level-unrouted',
  'routes-closed',
  'summary-only',
]);
const DEVICE_CODES = new Set([
  'battery-low',
  'clocks-off',
  'devices-offline',
  'devices-in-maintenance',
  'keys-invalid',
  'readings-refused',
  'reboot-loop',
  'value-dropped',
  'tag-mismatch',
  'shared-votes',
  'too-few-sensors',
]);

function FindingRow({ finding }: { readonly finding: HealthFinding }) {
  const { level, title, cause, fix, since, until } = finding;
  const link = linkOf(finding);
  return (
    <li class="row finding" data-level={level} tabIndex={-1}>
      <Icon name={ICONS[level]} />
      <div>
        <h3>{capitalise(title, finding.device_names)}</h3>
        <p>
          {until === undefined
            ? capitalise(cause, finding.device_names)
            : healthTexts.value.mutedUntil(formatDateTime(Date.parse(until), userLocale.value, now.value))}
          .
        </p>
        {level === 'info' ? (
          <p>{capitalise(fix)}.</p>
        ) : (
          <p>
            <b>{healthTexts.value.fix}:</b> {fix}.
          </p>
        )}
      </div>
      {since !== null && (
        <time dateTime={since}>{texts.value.span(roundDuration((now.value - Date.parse(since)) / 1000))}</time>
      )}
      {link !== undefined && (
        <a class="act" href={link.to}>
          {link.text}
        </a>
      )}
    </li>
  );
}

function linkOf({ code, subject }: HealthFinding): { readonly to: string; readonly text: string } | undefined {
  const t = healthTexts.value.links;
  if (ROUTING_CODES.has(code) || subject?.type === 'route' || subject?.type === 'channel') {
    return currentUser.value?.role === 'viewer' ? undefined : { to: '/settings/channels', text: t.channels };
  }
  if (code.startsWith('gateway-')) {
    const to = subject?.type === 'gateway' ? `/gateways/${subject.id}` : '/gateways';
    return hasGlobalRole('operator') ? { to, text: gatewayTexts.value.title } : undefined;
  }
  if (code === 'zone-offline') {
    return {
      to: `/devices?state=silent${subject === null ? '' : `&zone=${encodeURIComponent(subject.id)}`}`,
      text: t.devices,
    };
  }
  if (DEVICE_CODES.has(code) || /^(voter|calibration)/.test(code)) return { to: '/devices', text: t.devices };
  if (code === 'notices-unreachable') return { to: '/settings/profile', text: t.profile };
  if (code === 'no-rule') return { to: '/rules', text: t.rules };
  return subject === null ? undefined : { to: `/rules/${encodeURIComponent(subject.id)}`, text: t.rule };
}

interface Props {
  readonly alerts: readonly Alert[] | undefined;
  readonly platform: SystemStatus | undefined;
  readonly devices: readonly MapDevice[] | undefined;
  readonly error: unknown;
  /** The API's list is out of date, and `alerts` includes what the stream has sent since. */
  readonly isStale: boolean;
  readonly reload: () => void;
  readonly onAlertChange: (alert: Alert) => void;
  readonly onSetupChange: () => void;
}

/** Maximum number of full alert cards; further alerts are compact rows, so that they stay visible. */
const MAX_CARDS = 3;
/** Maximum rows per group; a link leads to the full list on the alerts page. */
const MAX_ROWS = 50;

/** The overview's list in order of urgency: unacknowledged alerts, problems, then everything else. */
export function AlertsAndProblemsList(props: Props) {
  const { alerts, platform, devices, error, isStale, reload, onAlertChange, onSetupChange } = props;
  const t = texts.value.now;
  const active = alerts ?? [];
  const unacknowledged = active.filter(needsAcknowledgement).sort(byUrgency).sort(byPendingShaking(serverNowMs()));
  const actual = unacknowledged.filter(({ status }) => status === 'Actual');
  const practice = unacknowledged.filter(({ status }) => status !== 'Actual');
  // Exercises and tests get full cards only if there is no actual alert.
  const [first, rest] = actual.length > 0 ? [actual, practice] : [practice, []];
  const acknowledged = active.filter((alert) => !needsAcknowledgement(alert));
  const { running = [], next = null } = useCurrentAndNextDrill() ?? {};
  const isDisconnected = alertStreamStatus.value.state === 'disconnected';
  const hasNoAlerts = alerts !== undefined && active.length === 0 && !isDisconnected && !isStale;
  return (
    <>
      {/* A real alert must not be taken for part of the demo. */}
      {!active.some(({ status }) => status === 'Actual') && <DemoNotice platform={platform} />}
      <div class="list">
        {isDisconnected && <DisconnectedNotice />}
        {alerts === undefined && (error === undefined ? <Loading /> : <LoadFailure error={error} reload={reload} />)}
        {alerts !== undefined && isStale && !isDisconnected && (
          <p class="stale" role="status">
            {t.stale}
          </p>
        )}
        {first.length > 0 && <ProblemSummary />}
        {first.slice(0, MAX_CARDS).map((alert) => (
          <AlertCard
            key={alert.id}
            alert={alert}
            showDeliveries={first.length <= MAX_CARDS}
            onAlertChange={onAlertChange}
          />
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

function Findings({ level }: { readonly level: HealthFinding['level'] }) {
  const { findings = [], finding_count: count = 0 } = health.value ?? {};
  const shown = findings.filter((finding) => finding.level === level && !isInChecklist(finding));
  const unlisted = findings.at(-1)?.level === level ? count - findings.length : 0;
  return (
    <Group name={healthTexts.value.groups[level]} count={shown.length}>
      {shown.map((finding) => (
        <FindingRow key={`${finding.code} ${finding.title} ${finding.cause}`} finding={finding} />
      ))}
      {unlisted > 0 && (
        <li class="row">
          <p class="act">{healthTexts.value.more(unlisted)}</p>
        </li>
      )}
    </Group>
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
          <a class="act" href="/alerts">
            {texts.value.alerts.showAll}
          </a>
        </li>
      )}
    </>
  );
}

interface GroupProps {
  readonly name: string;
  readonly count: number;
  readonly children: preact.ComponentChildren;
}

function Group({ name, count, children }: GroupProps) {
  if (count <= 0) return null;
  return (
    <>
      <h2 class="group">
        {name} <span>{count}</span>
      </h2>
      <ul>{children}</ul>
    </>
  );
}

function DrillRow({ drill }: { readonly drill: Drill }) {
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
          <a href={`/alerts/${alert.id}`}>{formatAlertTitleWithSite({ ...alert, status: 'Actual' }, t)}</a>
        </h3>
        {alert.shaking !== undefined && <p>{summariseEarthquake(alert, now.value, t, locale)}</p>}
        {!needsAcknowledgement(alert) ? (
          <p>{describeAlertState(alert, t, userLocale.value)}</p>
        ) : (
          alert.shaking === undefined && <p>{summariseAlertEvidence(alert, t, locale, now.value)}</p>
        )}
      </div>
      <time dateTime={alert.raised_at}>
        {formatDateTime(Date.parse(alert.raised_at), userLocale.value, serverNowMs())}
      </time>
    </li>
  );
}
