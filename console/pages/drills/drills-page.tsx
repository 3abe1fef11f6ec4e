import { useEffect, useState } from 'preact/hooks';
import type { Drill } from '../../../contracts/api/drills.ts';
import { drillsApi, publicDrillsApi } from '../../../contracts/api/endpoints/drills.ts';
import { mayCall } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl } from '../../app/router.ts';
import { EmptyState, AsyncList } from '../../components/async-content.tsx';
import { DateTime } from '../../components/badges.tsx';
import { ListRow, PageLayout, Panel } from '../../components/layout.tsx';
import { texts, type Texts } from '../../i18n/texts.ts';
import { alertChangeCount } from '../../live/live-alerts.ts';
import { isDrillCancelled } from './drill-cancelled.ts';
import { DrillDialog, type DrillKind } from './drill-dialog.tsx';
import { PublicDrillList } from './public-drill-list.tsx';
import './drills.css';

const REFRESH_INTERVAL_MS = 10_000;

/** Links from other pages open the dialog. */
function linkedKind({ searchParams, hash }: URL): DrillKind | undefined {
  if (searchParams.has('alert') || searchParams.has('magnitude')) return 'exercise';
  if (hash === '#public') return 'public';
  return hash === '#start' ? 'operators' : undefined;
}

export function DrillsPage() {
  const t = texts.value.drills;
  const drills = useApi(drillsApi.list, { intervalMs: REFRESH_INTERVAL_MS });
  const publicDrills = useApi(publicDrillsApi.list, {
    enabled: mayCall(publicDrillsApi.list),
    intervalMs: REFRESH_INTERVAL_MS,
  });
  const changes = alertChangeCount.value;
  useEffect(() => {
    if (changes > 0) publicDrills.refresh();
  }, [changes]);
  const [dialog, setDialog] = useState(linkedKind(currentUrl.value));
  const closeDialog = (): void => {
    setDialog(undefined);
    publicDrills.reload();
  };
  const startButton = (
    <button class="btn main end" onClick={() => setDialog('operators')}>
      {t.start}
    </button>
  );
  return (
    <PageLayout title={t.title} class="drill" header={startButton}>
      <PublicDrillList drills={publicDrills.data.value?.items ?? []} onEnded={publicDrills.reload} />
      <Panel id="all-drills" title={t.list}>
        <AsyncList from={drills} empty={<EmptyState title={t.none} hint={t.startHint} />}>
          {(known) => (
            <ul>
              {known.map((drill) => (
                <ListRow
                  key={drill.id}
                  icon={drill.state === 'planned' ? 'clock' : 'severe-o'}
                  title={<a href={`/drills/${drill.id}`}>{drill.name}</a>}
                  description={outcomeOf(drill, t)}
                >
                  <DateTime at={drill.starts_at} />
                </ListRow>
              ))}
            </ul>
          )}
        </AsyncList>
      </Panel>
      {dialog !== undefined && <DrillDialog initialKind={dialog} onClose={closeDialog} />}
    </PageLayout>
  );
}

function outcomeOf(drill: Drill, t: Texts['drills']): string {
  if (drill.state === 'planned') return t.by(drill.people, drill.channels);
  return isDrillCancelled(drill) ? t.cancelled : t.responded(drill.answered, drill.people);
}
