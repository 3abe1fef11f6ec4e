import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { HealthFinding } from '../../../contracts/api/health.ts';
import type { Platform } from '../../../contracts/api/platform.ts';
import { health } from '../../live/health.ts';
import { hearing } from '../../live/live-alerts.ts';
import { needsSomebody } from '../../components/band.tsx';
import { LoadFailure } from '../../components/trouble.tsx';
import { useDrills } from '../../components/use-drills.ts';
import { healthTexts } from '../../i18n/health.ts';
import { texts } from '../../i18n/texts.ts';
import { Alarm } from './alarm.tsx';
import { AlertRow } from './alert-row.tsx';
import { Deaf } from '../../components/deaf.tsx';
import { Calm } from './calm.tsx';
import { DemoRow } from './demo.tsx';
import { FindingRow } from './finding-row.tsx';
import { OnMap } from './on-map.tsx';
import { DrillRow } from './drill-row.tsx';
import { RemoveDemoRow } from './remove-demo.tsx';

interface NeedsProps {
  readonly alerts: readonly Alert[] | undefined;
  readonly platform: Platform | undefined;
  readonly devices: readonly MapDevice[] | undefined;
  readonly error: unknown;
  /** The API's list is out of date, and `alerts` includes what the stream has sent since. */
  readonly isStale: boolean;
  readonly reload: () => void;
  readonly show: (alert: Alert) => void;
}

/** With more than so many open at once each is a line, or the second one would not be seen. */
const MOST_LARGE = 3;
/** Lines of a group: who has more than that to look at does so on the page of all alerts. */
const MOST_LINES = 50;

/** What needs somebody comes first, then what is broken. What is well takes one line. */
export function Needs({ alerts, platform, devices, error, isStale, reload, show }: NeedsProps) {
  const t = texts.value.now;
  const known = alerts ?? [];
  const open = known.filter(needsSomebody).sort(byUrgency);
  const actual = open.filter(({ status }) => status === 'Actual');
  const practice = open.filter(({ status }) => status !== 'Actual');
  // Where nothing is actual an exercise is what there is to see.
  const [first, rest] = actual.length > 0 ? [actual, practice] : [practice, []];
  const taken = known.filter((alert) => !needsSomebody(alert));
  const { running = [], next = null } = useDrills() ?? {};
  const isDeaf = hearing.value.state === 'deaf';
  const isCalm = alerts !== undefined && known.length === 0 && !isDeaf && !isStale;
  return (
    <>
      <div class="list">
        {isDeaf && <Deaf />}
        {alerts === undefined && error !== undefined && <LoadFailure error={error} reload={reload} />}
        {alerts !== undefined && isStale && !isDeaf && (
          <p class="stale" role="status">
            {t.stale}
          </p>
        )}
        {first.slice(0, MOST_LARGE).map((alert) => (
          <Alarm key={alert.id} alert={alert} isAlone={first.length <= MOST_LARGE} show={show} />
        ))}
        <Group name={texts.value.alerts.title} count={first.length - MOST_LARGE}>
          <AlertRows alerts={first.slice(MOST_LARGE)} />
        </Group>
        <Findings level="problem" />
        {isCalm && <Calm platform={platform} nextDrill={next} />}
        <Findings level="unknown" />
        <Findings level="warning" />
        <Group name={t.taken} count={taken.length}>
          <AlertRows alerts={taken} />
        </Group>
        <Group name={t.practice} count={rest.length + running.length}>
          {running.map((drill) => (
            <DrillRow key={drill.id} drill={drill} />
          ))}
          <AlertRows alerts={rest} />
        </Group>
        <Findings level="setup" />
        {platform?.demo && <DemoRow demo={platform.demo} />}
        {platform?.demo_state && platform.demo_state !== 'removed' && <RemoveDemoRow state={platform.demo_state} />}
      </div>
      {!isStale && <OnMap devices={devices} platform={platform} />}
    </>
  );
}

function Findings({ level }: { readonly level: HealthFinding['level'] }) {
  const { findings = [], finding_count: count = 0 } = health.value ?? {};
  const shown = findings.filter((finding) => finding.level === level);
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
      {alerts.slice(0, MOST_LINES).map((alert) => (
        <AlertRow key={alert.id} alert={alert} />
      ))}
      {alerts.length > MOST_LINES && (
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

const SEVERITIES = ['Extreme', 'Severe', 'Moderate', 'Minor', 'Unknown'];

function byUrgency(a: Alert, b: Alert): number {
  const severity = SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);
  return severity === 0 ? Date.parse(b.raised_at) - Date.parse(a.raised_at) : severity;
}
