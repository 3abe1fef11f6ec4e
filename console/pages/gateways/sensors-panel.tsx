import { useState } from 'preact/hooks';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import {
  isPlainSender,
  type AdoptedSensor,
  type DiscoveredSensor,
  type GatewayDetails,
} from '../../../contracts/api/gateways.ts';
import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import { callApi } from '../../api/api.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { EmptyState } from '../../components/async-content.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import { formatValue } from '../../format/values.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { hasOnlyFeeds, TimeAgo, ValueList } from './gateway-status.tsx';
import { adoptionOf, NO_SETTINGS, type SensorSettings } from './inbox/drafts.ts';
import { isUnreadText } from './inbox/sent-values.ts';
import { SensorDialog } from './sensor-dialog.tsx';
import { nameOfSource } from './source-name.ts';
import { StationStatus } from './station-status.tsx';
import { TextChoices } from './text-choices.tsx';
import { matchesFilter } from './text-filter.ts';

const MAX_ROWS = 100;

interface SensorRow {
  readonly sensor: string;
  readonly name: string;
  /** Undefined if the gateway does not list the sensor at the moment. */
  readonly heard: DiscoveredSensor | undefined;
  readonly adoption: AdoptedSensor;
}

interface SensorsPanelProps {
  readonly gateway: GatewayDetails;
  readonly changed: () => void;
}

function toRows({ sensors, adopted }: GatewayDetails): readonly SensorRow[] {
  const heardById = new Map(sensors.map((each) => [each.sensor, each]));
  return adopted.map((adoption) => {
    const heard = heardById.get(adoption.sensor);
    return { sensor: adoption.sensor, heard, adoption, name: adoption.name ?? heard?.name ?? adoption.device };
  });
}

const settingsOf = ({ name, model, fields }: AdoptedSensor): SensorSettings => ({
  ...NO_SETTINGS,
  name: name ?? '',
  model: model ?? '',
  fields: fields ?? {},
});

/** The adopted sensors. */
export function SensorsPanel({ gateway, changed }: SensorsPanelProps) {
  const t = gatewayTexts.value;
  const [editing, setEditing] = useState<SensorRow>();
  const rows = toRows(gateway).filter(({ sensor, name, heard }) =>
    matchesFilter(sensor, name, heard?.source, heard?.product),
  );
  const save = async ({ sensor, name: title, adoption }: SensorRow, settings: SensorSettings): Promise<void> => {
    const { name, fields } = settings;
    // An empty name or mapping removes the present one.
    const body = { ...adoptionOf(sensor, settings), name, ...(adoption.fields !== null && { fields }) };
    await callApi(gatewaysApi.adopt, { params: { id: gateway.id }, body });
    showToast(t.saved(name || title));
    changed();
  };
  const saveFields = (row: SensorRow, fields: FieldMapping): void =>
    void withErrorToast(() => save(row, { ...settingsOf(row.adoption), fields }))();
  if (gateway.adopted.length === 0 && gateway.sensors.length > 0) return null;
  const emptyHint = hasOnlyFeeds(gateway) ? t.noStationsHint : t.noSensorsHint;
  return (
    <Panel title={t.sensors} aside={t.adoptedCount(gateway.devices)}>
      {gateway.adopted.length === 0 && (
        <EmptyState title={t.noSensors} hint={gateway.state === 'revoked' ? undefined : emptyHint} />
      )}
      {rows.length > 0 && (
        <Table class="cards inline sensors" columns={[t.sensor, t.values, [t.lastSeen, 'num'], null]}>
          {rows.slice(0, MAX_ROWS).map((row) => (
            <tr key={row.sensor}>
              <SensorCells {...row} onChange={(fields) => saveFields(row, fields)} onOptions={() => setEditing(row)} />
              <td class="num">
                {gateway.state !== 'revoked' && (
                  <button class="btn" aria-label={t.editTitle(row.name)} onClick={() => setEditing(row)}>
                    {t.edit}
                  </button>
                )}
              </td>
            </tr>
          ))}
        </Table>
      )}
      {rows.length > MAX_ROWS && <p class="body soft">{t.more(rows.length - MAX_ROWS)}</p>}
      {editing !== undefined && (
        <SensorDialog
          title={t.editTitle(editing.name)}
          heard={editing.heard}
          initial={settingsOf(editing.adoption)}
          isNew={false}
          onSubmit={(settings) => save(editing, settings)}
          onClose={() => setEditing(undefined)}
        />
      )}
    </Panel>
  );
}

interface SensorCellsProps extends SensorRow {
  readonly onChange: (fields: FieldMapping) => void;
  readonly onOptions: () => void;
}

function SensorCells({ sensor, name, heard, adoption, ...actions }: SensorCellsProps) {
  const t = gatewayTexts.value;
  const lastSeen = heard?.last_seen ?? null;
  const values = heard?.values ?? [];
  const mapping = adoption.fields ?? {};
  const needsMapping = (field: string): boolean =>
    heard && isPlainSender(heard) ? isUnreadText(heard, field, mapping) : !Object.hasOwn(mapping, field);
  // After a restart, a gateway may list the fields of a retained message without any values.
  const showsAll = isPlainSender(heard) && values.length === 0;
  const fields = heard?.fields?.filter(({ field }) => showsAll || needsMapping(field)) ?? [];
  const details = [
    name !== sensor && sensor,
    adoption.model ?? heard?.product,
    heard && nameOfSource(heard.source),
    adoption.disabled && t.disabled,
  ];
  return (
    <>
      <td>
        <a class="name" href={`/devices/${encodeURIComponent(adoption.device)}`}>
          {name}
        </a>
        <p class="small soft">{details.filter(Boolean).join(' · ')}</p>
      </td>
      <td>
        {heard?.station ? <StationStatus {...heard} station={heard.station} /> : <ValueList values={values} />}
        {fields.map(({ field, value }) => (
          <span key={field} class="value soft">
            {field} {formatValue(value)} {needsMapping(field) && `(${t.unmapped}) `}
            {heard && <TextChoices sensor={heard} field={field} fields={mapping} {...actions} />}
          </span>
        ))}
        {heard !== undefined && values.length + fields.length === 0 && <span class="soft">{t.noValues}</span>}
      </td>
      <td class="num nowrap soft">{lastSeen !== null && <TimeAgo ms={lastSeen * 1000} />}</td>
    </>
  );
}
