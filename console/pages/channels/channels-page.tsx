import { useEffect, useState } from 'preact/hooks';
import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Channel } from '../../../contracts/api/notifications.ts';
import { mayCall } from '../../api/permissions.ts';
import { showSaved } from '../../api/show-saved.ts';
import { useApi } from '../../api/use-api.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { PageLayout, Panel } from '../../components/layout.tsx';
import { useZones } from '../../components/use-zones.ts';
import { texts } from '../../i18n/texts.ts';
import { AddPhone } from './add-phone.tsx';
import { ChannelDialog } from './channel-dialog.tsx';
import { ChannelList } from './channel-list.tsx';
import { summariseNotifications } from './page-summary.ts';
import { PhonePreview } from './phone-preview.tsx';
import { RoutesPanel } from './routes-panel.tsx';
import { useCoverage } from './use-coverage.ts';
import './channels.css';

const REFRESH_INTERVAL_MS = 5000;

export function ChannelsPage() {
  const t = texts.value.channels;
  const isAdmin = mayCall(channelsApi.add);
  const channels = useApi(channelsApi.list, { query: { limit: 2000 }, intervalMs: REFRESH_INTERVAL_MS });
  const routes = useApi(routesApi.list, { query: { limit: 2000 } });
  const zones = useZones();
  const rules = useApi(rulesApi.list, { query: { limit: 1000 } });
  const people = useApi(accountsApi.list, { query: { limit: 2000 }, enabled: isAdmin });
  const { coverage, reload: reloadCoverage } = useCoverage();
  // Who is notified depends on which channels work, and the header shows both.
  const states = channels.data.value?.items.map(({ state }) => state).join();
  useEffect(() => {
    if (states !== undefined) reloadCoverage();
  }, [states]);
  /** The channel being edited: null for a new one, undefined while the dialog is closed. */
  const [edited, edit] = useState<Channel | null>();
  const [secret, setSecret] = useState<string | null>(null);
  const reload = (): void => {
    channels.reload();
    routes.reload();
    reloadCoverage();
    if (isAdmin) people.reload();
  };
  const allRoutes = routes.data.value?.items;
  const renderPanels = (all: readonly Channel[]) => (
    <div class="split">
      <div>
        <AddPhone channels={all} routes={allRoutes ?? []} reload={reload} addOther={() => edit(null)} />
        {all.length > 0 && (
          <AsyncContent from={routes}>
            {({ items }) => (
              <RoutesPanel
                routes={items}
                isLoadingPeople={people.data.value === undefined && people.error.value === undefined}
                choices={{
                  channels: all,
                  zones,
                  rules: rules.data.value?.items ?? [],
                  people: people.data.value?.items ?? [],
                }}
                coverage={coverage}
                reload={reload}
              />
            )}
          </AsyncContent>
        )}
      </div>
      <div>
        {all.length > 0 && (
          <Panel id="channels" title={t.heading}>
            <ChannelList channels={all} routes={allRoutes} edit={isAdmin ? edit : undefined} reload={reload} />
          </Panel>
        )}
        <PhonePreview />
      </div>
    </div>
  );
  const loaded = channels.data.value?.items;
  return (
    <PageLayout
      title={t.title}
      class="channels"
      header={loaded && <span class="soft">{summariseNotifications(loaded, coverage)}</span>}
    >
      <AsyncContent from={channels}>{({ items }) => renderPanels(items)}</AsyncContent>
      {edited !== undefined && (
        <ChannelDialog
          channel={edited}
          saved={(newSecret) => {
            setSecret(newSecret);
            reload();
          }}
          updated={(channel) => {
            showSaved(channels, channel);
            reloadCoverage();
          }}
          onClose={() => edit(undefined)}
        />
      )}
      {secret !== null && (
        <Dialog
          title={t.secret}
          submitLabel={t.done}
          cancelLabel={null}
          onSubmit={() => undefined}
          onClose={() => setSecret(null)}
        >
          <CopyableCode text={secret} />
        </Dialog>
      )}
    </PageLayout>
  );
}
