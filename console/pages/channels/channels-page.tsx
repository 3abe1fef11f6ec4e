import { useState } from 'preact/hooks';
import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Channel } from '../../../contracts/api/notifications.ts';
import { mayCall } from '../../api/permissions.ts';
import { showSaved } from '../../api/show-saved.ts';
import { useApi } from '../../api/use-api.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
import { EmptyState, AsyncContent, AsyncList } from '../../components/async-content.tsx';
import { useDocumentTitle, Panel } from '../../components/layout.tsx';
import { useZones } from '../../components/use-zones.ts';
import { texts } from '../../i18n/texts.ts';
import { ChannelDialog } from './channel-dialog.tsx';
import { ChannelTable } from './channel-table.tsx';
import { RoutesPanel } from './routes-panel.tsx';
import './channels.css';

const REFRESH_INTERVAL_MS = 5000;

/** Channels count as healthy only after a delivery. */
function summariseChannels(channels: readonly Channel[]): string {
  const t = texts.value.channels;
  const count = (wanted: Channel['state']): number => channels.filter(({ state }) => state === wanted).length;
  const failing = channels.filter(({ failing_since: since }) => since !== null).length;
  if (failing > 0) return t.failing(failing, channels.length);
  if (count('untried') > 0) return t.unusedCount(count('untried'), channels.length);
  return count('disabled') > 0 ? t.disabledCount(count('disabled'), channels.length) : t.healthy(channels.length);
}

export function ChannelsPage() {
  const t = texts.value.channels;
  const isAdmin = mayCall(channelsApi.add);
  const channels = useApi(channelsApi.list, { query: { limit: 2000 }, intervalMs: REFRESH_INTERVAL_MS });
  const routes = useApi(routesApi.list, { query: { limit: 2000 } });
  const zones = useZones();
  const rules = useApi(rulesApi.list, { query: { limit: 1000 } });
  const people = useApi(accountsApi.list, { query: { limit: 2000 }, enabled: isAdmin });
  /** The channel being edited: null for a new one, undefined while the dialog is closed. */
  const [edited, edit] = useState<Channel | null>();
  const [secret, setSecret] = useState<string | null>(null);
  useDocumentTitle(t.title);
  const allChannels = channels.data.value?.items;
  return (
    <main id="main" class="channels" tabIndex={-1}>
      <div class="page">
        <header class="page-head">
          <h1>{t.title}</h1>
          {allChannels !== undefined && allChannels.length > 0 && (
            <span class="soft">{summariseChannels(allChannels)}</span>
          )}
        </header>
        <Panel
          id="channels"
          title={t.heading}
          aside={
            isAdmin && (
              <button class="btn" onClick={() => edit(null)}>
                <Icon name="plus" /> {t.add}
              </button>
            )
          }
        >
          <AsyncList from={channels} empty={<EmptyState title={t.empty} hint={isAdmin ? t.emptyHint : t.askAdmin} />}>
            {(all) => <ChannelTable channels={all} edit={isAdmin ? edit : undefined} reload={channels.reload} />}
          </AsyncList>
        </Panel>
        {allChannels !== undefined && allChannels.length > 0 && (
          <AsyncContent from={routes}>
            {({ items }) => (
              <RoutesPanel
                routes={items}
                isLoadingPeople={people.data.value === undefined && people.error.value === undefined}
                choices={{
                  channels: allChannels,
                  zones: zones.all,
                  rules: rules.data.value?.items ?? [],
                  people: people.data.value?.items ?? [],
                }}
                reload={() => {
                  routes.reload();
                  if (isAdmin) people.reload();
                }}
              />
            )}
          </AsyncContent>
        )}
      </div>
      {edited !== undefined && (
        <ChannelDialog
          channel={edited}
          saved={(newSecret) => {
            setSecret(newSecret);
            channels.reload();
          }}
          updated={(channel) => showSaved(channels, channel)}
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
    </main>
  );
}
