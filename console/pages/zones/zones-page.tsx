import { useState } from 'preact/hooks';
import { zonesApi } from '../../../contracts/api/endpoints/zones.ts';
import { callApi } from '../../api/api.ts';
import { ApiError } from '../../api/api-error.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { BehindMore } from '../../components/behind-more.tsx';
import { FileButton } from '../../components/file-button.tsx';
import { readFileAsBase64 } from '../../components/files.ts';
import { AsyncContent, EmptyState } from '../../components/async-content.tsx';
import { PageLayout, Panel, Table } from '../../components/layout.tsx';
import { useZones } from '../../components/use-zones.ts';
import { siteTexts } from '../../i18n/sites.ts';
import { texts } from '../../i18n/texts.ts';
import { hasGlobalRole, mayCall } from '../../api/permissions.ts';
import { showsSeismic } from '../../live/overview.ts';
import { SitesPanel } from './sites-panel.tsx';

export function ZonesPage() {
  const t = texts.value.zones;
  const { resource: zones, areas } = useZones();
  /** Changes or validation errors reported for the last imported file. */
  const [notes, setNotes] = useState<readonly string[]>([]);
  // An admin of some zones can only replace those.
  const mayChange = mayCall(zonesApi.import) && (hasGlobalRole('admin') || areas.length > 0);
  const showsZones = showsSeismic.value || areas.length > 0;
  const load = async (file: File): Promise<void> => {
    const body = { name: file.name, content: await readFileAsBase64(file) };
    try {
      const { imported, changes } = await callApi(zonesApi.import, { body });
      setNotes(changes);
      showToast(t.imported(imported.length));
      zones.reload();
    } catch (error) {
      const errors = error instanceof ApiError ? error.problem?.errors : undefined;
      if (errors === undefined) showErrorToast(error);
      else setNotes(errors.map(({ detail }) => detail));
    }
  };
  const actions = (
    <span class="toolbar">
      <FileButton text={t.import} accept=".geojson,.json" onSelect={(file) => void load(file).catch(showErrorToast)} />
      {hasGlobalRole('admin') && (
        <a class="btn" href="/settings/zones/new">
          {t.draw}
        </a>
      )}
    </span>
  );
  return (
    <PageLayout class="zones" title={showsZones ? t.title : siteTexts.value.kinds.sites.many}>
      <SitesPanel />
      {notes.length > 0 && (
        <ul class="panel body" role="alert">
          {notes.map((note) => (
            <li key={note}>{note}</li>
          ))}
        </ul>
      )}
      <BehindMore unless={showsZones} label={siteTexts.value.mapAreas}>
        <Panel title={siteTexts.value.kinds.zones.many} aside={mayChange && actions}>
          <AsyncContent from={zones}>
            {() =>
              areas.length === 0 ? (
                <EmptyState title={t.none} hint={t.noneHint} />
              ) : (
                <Table class="cards labelled inline" columns={[t.zone, [t.devices, 'num']]}>
                  {areas.map(({ id, name, devices }) => (
                    <tr key={id}>
                      <td>
                        <a class="name" href={`/settings/zones/${id}`}>
                          {name}
                        </a>
                      </td>
                      <td class="num" data-label={t.devices}>
                        {devices}
                      </td>
                    </tr>
                  ))}
                </Table>
              )
            }
          </AsyncContent>
        </Panel>
      </BehindMore>
    </PageLayout>
  );
}
