import { useState } from 'preact/hooks';
import type { Limit } from '../../../../contracts/api/limits.ts';
import { Icon } from '../../../components/icon.tsx';
import { useZones } from '../../../components/use-zones.ts';
import { gatewayTexts } from '../../../i18n/gateways/texts.ts';
import { siteTexts } from '../../../i18n/sites.ts';
import { SensorDialog } from '../sensor-dialog.tsx';
import { rowsFollowing, takesSite, type InboxRow, type SensorSettings } from './drafts.ts';
import { SensorRow } from './sensor-row.tsx';
import { sentValuesOf } from './sent-values.ts';
import { shareUnit } from './share-unit.ts';
import { SiteSelect } from './site-select.tsx';
import { unreadFieldsOf } from './unread-fields.tsx';
import { useLimits } from './use-limits.ts';
import type { ChangeRows } from './use-rows.ts';

interface InboxTableProps {
  readonly rows: readonly InboxRow[];
  readonly change: ChangeRows;
  /** What a sensor without a site inherits. */
  readonly limits: readonly Limit[];
}

export function InboxTable({ rows, change, limits }: InboxTableProps) {
  const t = gatewayTexts.value;
  const zones = useZones();
  const limitsOf = useLimits(rows, zones, limits);
  const [editing, setEditing] = useState<InboxRow>();
  const selected = rows.filter(({ draft }) => draft.isSelected);
  const guesses = selected
    .flatMap(({ sensor, draft }) => (draft.resume ? [] : sentValuesOf(sensor, draft.fields)))
    .filter(({ isGuessed }) => isGuessed);
  const unread = selected.flatMap(unreadFieldsOf);
  const showsGateway = new Set(rows.map(({ sensor }) => sensor.gateway)).size > 1;
  const chooseSite = (row: InboxRow, site: string): void => {
    change([row], { site, hasOwnSite: true, isEdited: true, isSelected: true });
    change(rowsFollowing(rows, rows.indexOf(row)), { site });
  };
  const saveOptions = (row: InboxRow, settings: SensorSettings): void => {
    const hasOwnSite = row.draft.hasOwnSite || settings.site !== row.draft.site;
    change([row], { ...settings, hasOwnSite, isEdited: true, isSelected: true });
    // The dialog can create a site.
    zones.resource.reload();
  };
  return (
    <>
      <header>
        <input
          type="checkbox"
          aria-label={t.inbox.selectAll}
          checked={selected.length === rows.length}
          indeterminate={selected.length > 0 && selected.length < rows.length}
          onChange={(event) => change(rows, { isSelected: event.currentTarget.checked })}
        />
        <h2>{t.inbox.selected(selected.length)}</h2>
        {guesses.length > 0 && (
          <span class="doubt">
            <Icon name="unknown" /> {t.inbox.guesses(guesses.length)}
          </span>
        )}
        {unread.length > 0 && <span class="small soft">{t.inbox.unreadCount(unread.length)}</span>}
        {selected.filter(takesSite).length > 1 && (
          <div class="all-sites">
            <SiteSelect
              label={t.inbox.siteForAll}
              zones={zones}
              onChoose={(site) => change(selected.filter(takesSite), { site, hasOwnSite: false, isEdited: true })}
            />
          </div>
        )}
      </header>
      <table class="table">
        <thead>
          <tr>
            <td />
            <th>{t.name}</th>
            <th>{siteTexts.value.kinds.sites.one}</th>
            <th>
              <div class="metric">
                <span>{t.inbox.value}</span>
                <span class="num">{t.inbox.latest}</span>
                <span class="unit">{t.unit}</span>
                <span class="limit">{t.inbox.limit}</span>
              </div>
            </th>
          </tr>
        </thead>
        {rows.map((row) => (
          <SensorRow
            key={row.key}
            row={row}
            zones={zones}
            limits={limitsOf(row)}
            showsGateway={showsGateway}
            onChange={(changed) => change([row], changed)}
            onSite={(site) => chooseSite(row, site)}
            unitOf={(sent) => shareUnit(rows, change, row, sent)}
            onOptions={() => setEditing(row)}
          />
        ))}
      </table>
      {editing !== undefined && (
        <SensorDialog
          title={t.optionsFor(editing.sensor.name ?? editing.sensor.sensor)}
          heard={editing.sensor}
          initial={editing.draft}
          isNew
          onSubmit={(settings) => saveOptions(editing, settings)}
          onClose={() => setEditing(undefined)}
        />
      )}
    </>
  );
}
