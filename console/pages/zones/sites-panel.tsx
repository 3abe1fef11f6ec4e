import { useState } from 'preact/hooks';
import type { NamedRef } from '../../../contracts/api/common.ts';
import { sitesApi } from '../../../contracts/api/endpoints/sites.ts';
import { zonesApi } from '../../../contracts/api/endpoints/zones.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { showToast } from '../../app/toast.tsx';
import { AsyncList, EmptyState } from '../../components/async-content.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import { SiteDialog } from '../../components/site-dialog.tsx';
import { ZONE_LIST_QUERY } from '../../components/use-zones.ts';
import { siteTexts } from '../../i18n/sites.ts';
import { texts } from '../../i18n/texts.ts';

export function SitesPanel() {
  const t = siteTexts.value;
  const sites = useApi(sitesApi.list, { query: ZONE_LIST_QUERY });
  const [editing, setEditing] = useState<NamedRef | 'new'>();
  const mayChange = hasGlobalRole('admin');
  const remove = async (id: string): Promise<void> => {
    await callApi(zonesApi.delete, { params: { id } });
    sites.reload();
  };
  const showSaved = (name: string): void => {
    showToast(t.saved(name));
    sites.reload();
  };
  const add = (
    <button class="btn main" onClick={() => setEditing('new')}>
      {t.add}
    </button>
  );
  const counts = [texts.value.zones.devices, t.offline, t.alerts].map((label) => [label, 'num'] as const);
  return (
    <Panel title={t.kinds.sites.many} class="sites" aside={mayChange && add}>
      <AsyncList from={sites} empty={<EmptyState title={t.none} hint={t.noneHint} />}>
        {(found) => (
          <Table
            class="cards labelled inline"
            columns={[t.kinds.sites.one, ...counts, ...(mayChange ? [[t.actions, 'num'] as const] : [])]}
          >
            {found.map(({ id, name, devices, offline, alerts }) => (
              <tr key={id}>
                <td>
                  <a class="name" href={`/devices?zone=${id}`}>
                    {name}
                  </a>
                </td>
                <td class="num" data-label={texts.value.zones.devices}>
                  {devices}
                </td>
                <td class="num" data-label={t.offline}>
                  {offline}
                </td>
                <td class="num" data-label={t.alerts}>
                  {alerts}
                </td>
                {mayChange && (
                  <td class="num nowrap">
                    <button class="btn" aria-label={t.renameTitle(name)} onClick={() => setEditing({ id, name })}>
                      {t.rename}
                    </button>{' '}
                    <ConfirmButton
                      label={t.delete}
                      aria-label={t.deleteTitle(name)}
                      title={t.deleteTitle(name)}
                      hint={t.deleteHint}
                      submitLabel={t.delete}
                      onSubmit={() => remove(id)}
                    />
                  </td>
                )}
              </tr>
            ))}
          </Table>
        )}
      </AsyncList>
      {editing !== undefined && (
        <SiteDialog
          {...(editing !== 'new' && { site: editing })}
          onSaved={showSaved}
          onClose={() => setEditing(undefined)}
        />
      )}
    </Panel>
  );
}
