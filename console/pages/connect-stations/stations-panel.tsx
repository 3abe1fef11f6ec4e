import type { Gateway } from '../../../contracts/api/gateways.ts';
import { Icon, type IconName } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { connectTexts } from '../../i18n/connect-stations.ts';
import type { FeedProgress, StationState } from './feed-gateway.ts';
import type { RetiredStations } from './retired-stations.ts';

const ICONS: Readonly<Record<StationState, IconName>> = {
  missing: 'silent',
  found: 'check',
  adopted: 'online',
  suspended: 'cross',
  disabled: 'disabled',
  retired: 'disabled',
};

interface StationsPanelProps {
  readonly gateway: Gateway;
  readonly progress: FeedProgress;
  readonly retired: RetiredStations;
}

export function StationsPanel({ gateway: { id, state, status }, progress: { stations }, retired }: StationsPanelProps) {
  const t = connectTexts.value;
  const wanted = stations.filter((station) => station.state !== 'retired');
  const found = wanted.filter((station) => station.state !== 'missing').length;
  const inputErrors = (status?.inputs ?? []).flatMap(({ address, error }) => (error ? `${address}: ${error}` : []));
  const problems = [...inputErrors, status?.ingest_error ?? [], status?.notes ?? []].flat();
  return (
    <Panel title={t.stationsTitle}>
      <div class="body">
        <p role="status">
          {status === null ? t.waiting : t.found(found, wanted.length)} {state === 'offline' && t.offline}
        </p>
        <ul class="stations">
          {stations.map((station) => (
            <li key={station.id}>
              <Icon name={ICONS[station.state]} /> {station.id}
              {status !== null && <span class="soft">{t.states[station.state]}</span>}
              {station.state === 'retired' && (
                <a class="link" href={`/devices/${encodeURIComponent(retired.get(station.id) ?? station.id)}`}>
                  {t.restore}
                </a>
              )}
            </li>
          ))}
        </ul>
        {status !== null && found < wanted.length && <p class="small soft">{t.missingHint}</p>}
        {problems.map((problem) => (
          <p key={problem} class="small" lang="en">
            {problem}
          </p>
        ))}
        {status !== null && (
          <a class="link" href={`/gateways/${id}`}>
            {t.openGateway(id)}
          </a>
        )}
      </div>
    </Panel>
  );
}
