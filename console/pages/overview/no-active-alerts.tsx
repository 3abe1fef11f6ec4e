import type { ComponentChildren } from 'preact';
import type { Drill } from '../../../contracts/api/drills.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { now } from '../../api/clock.ts';
import { useApi } from '../../api/use-api.ts';
import { ListRow } from '../../components/layout.tsx';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { health } from '../../live/health.ts';
import { formatAlertTitle, startedMsOf } from '../../components/alert-text.ts';
import type { IconName } from '../../components/icon.tsx';
import { healthTexts } from '../../i18n/health.ts';
import { userLocale, texts } from '../../i18n/texts.ts';

interface Props {
  readonly platform: SystemStatus | undefined;
  readonly nextDrill: Drill | null;
}

/** The "No active alerts" state. Render it only while the alert stream is connected. */
export function NoActiveAlerts({ platform, nextDrill }: Props) {
  const t = texts.value.now;
  const counts = platform?.devices;
  return (
    <>
      <div class="no-alerts">
        <h2>{t.noActiveAlerts}</h2>
        {counts !== undefined && counts.total > 0 && (
          <p>
            {counts.online === counts.total ? t.allOnline(counts.total) : t.someOnline(counts.online, counts.total)}
          </p>
        )}
      </div>
      <ul class="status-rows">
        <Verified />
        <LastAlert />
        {nextDrill !== null && <NextDrill drill={nextDrill} />}
      </ul>
    </>
  );
}

function Verified() {
  const t = texts.value;
  const at = health.value?.status === 'ok' ? health.value.probed_at : null;
  if (at === null) return null;
  return (
    <Fact
      icon="check"
      title={healthTexts.value.verified}
      at={at}
      age={t.ago(roundDuration((now.value - Date.parse(at)) / 1000))}
    >
      {healthTexts.value.verifiedHint}
    </Fact>
  );
}

function LastAlert() {
  const t = texts.value;
  const past = useApi(alertsApi.list, { query: { group: 'incident', limit: 1 } }).data.value;
  if (past === undefined) return null;
  const [last] = past.items;
  return (
    <Fact icon="list" title={t.now.lastAlert} at={last && new Date(startedMsOf(last)).toISOString()}>
      {last === undefined ? t.now.noAlertYet : <a href={`/alerts/${last.id}`}>{formatAlertTitle(last, t)}</a>}
    </Fact>
  );
}

function NextDrill({ drill }: { readonly drill: Drill }) {
  const t = texts.value.drills;
  return (
    <Fact icon="clock" title={t.next} at={drill.starts_at}>
      <a href={`/drills/${drill.id}`}>{t.by(drill.people, drill.channels)}</a>
    </Fact>
  );
}

interface FactProps {
  readonly icon: IconName;
  readonly title: string;
  readonly at: string | undefined;
  /** Relative time, shown instead of the timestamp. */
  readonly age?: string;
  readonly children: ComponentChildren;
}

function Fact({ icon, title, at, age, children }: FactProps) {
  return (
    <ListRow icon={icon} title={title} description={children}>
      {at !== undefined && (
        <time dateTime={at}>{age ?? formatDateTime(Date.parse(at), userLocale.value, now.value)}</time>
      )}
    </ListRow>
  );
}
