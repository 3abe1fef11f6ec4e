import { useState } from 'preact/hooks';
import { gatewaysApi } from '../../../contracts/api/endpoints/gateways.ts';
import { isPlainSender, type GatewayDetails } from '../../../contracts/api/gateways.ts';
import { callApi } from '../../api/api.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { EmptyState } from '../../components/async-content.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { isTemperature, type Probe } from '../device/limit-form.ts';
import { LimitsDialog } from '../device/limits-dialog.tsx';
import { AdoptDialog, type AdoptSettings, type SensorRow } from './adopt-dialog.tsx';
import { formatValue, hasOnlyFeeds, TimeAgo, ValueList } from './gateway-status.tsx';
import { AdoptStations, StationStatus } from './stations.tsx';

const MAX_ROWS = 100;

interface SensorsPanelProps {
  readonly gateway: GatewayDetails;
  readonly matches: (...words: readonly (string | null | undefined)[]) => boolean;
  readonly changed: () => void;
}

/** Sorted by id alone, so that rows do not move under the pointer when one is adopted or reports. */
function toRows({ sensors, adopted }: GatewayDetails): readonly SensorRow[] {
  const heardById = new Map(sensors.map((each) => [each.sensor, each]));
  const adoptedById = new Map(adopted.map((each) => [each.sensor, each]));
  return [...new Set([...heardById.keys(), ...adoptedById.keys()])].sort().map((sensor) => {
    const [heard, adoption] = [heardById.get(sensor), adoptedById.get(sensor)];
    return { sensor, heard, adoption, name: adoption?.name ?? heard?.name ?? adoption?.device ?? sensor };
  });
}

/** The first thermometer of a newly adopted sensor, under the name that its readings will have. */
function findProbe({ heard }: SensorRow, { fields = {} }: AdoptSettings): Probe | undefined {
  const raw = (heard?.fields ?? []).flatMap(({ field, value }) => {
    const [metric, unit = null] = fields[field] ?? [];
    return metric === undefined ? [] : { metric, unit, value };
  });
  const renamed = (heard?.values ?? []).map((each) => ({ ...each, metric: fields[each.metric]?.[0] ?? each.metric }));
  const probes = [...renamed, ...raw].filter(isTemperature);
  return probes.find(({ metric }) => metric === 'temperature') ?? probes[0];
}

export function SensorsPanel({ gateway, matches, changed }: SensorsPanelProps) {
  const t = gatewayTexts.value;
  const [editing, setEditing] = useState<SensorRow>();
  const [adopted, setAdopted] = useState<{ device: string; name: string; probe: Probe }>();
  const rows = toRows(gateway).filter(({ sensor, name, heard }) =>
    matches(sensor, name, heard?.source, heard?.product),
  );
  const adopt = async (row: SensorRow, settings: AdoptSettings = {}): Promise<void> => {
    const { sensor, adoption } = row;
    const { device } = await callApi(gatewaysApi.adopt, { params: { id: gateway.id }, body: { sensor, ...settings } });
    showToast(adoption === undefined ? t.adopted(device) : t.saved(device));
    changed();
    const probe = adoption === undefined && !settings.resume ? findProbe(row, settings) : undefined;
    if (probe !== undefined) setAdopted({ device, name: settings.name || row.name, probe });
  };
  const emptyHint = hasOnlyFeeds(gateway) ? t.noStationsHint : t.noSensorsHint;
  return (
    <Panel title={t.sensors} aside={t.adoptedCount(gateway.devices)}>
      <AdoptStations gateway={gateway.id} rows={rows} changed={changed} />
      {rows.length === 0 ? (
        <EmptyState title={t.noSensors} hint={gateway.state === 'revoked' ? undefined : emptyHint} />
      ) : (
        <Table class="cards sensors" columns={[t.sensor, t.values, [t.lastSeen, 'num'], null]}>
          {rows.slice(0, MAX_ROWS).map((row) => (
            <tr key={row.sensor}>
              <SensorCells {...row} />
              <td class="buttons">
                {gateway.state !== 'revoked' && (
                  <SensorButtons
                    row={row}
                    onAdopt={() => void withErrorToast(adopt)(row)}
                    onEdit={() => setEditing(row)}
                  />
                )}
              </td>
            </tr>
          ))}
        </Table>
      )}
      {rows.length > MAX_ROWS && <p class="body soft">{t.more(rows.length - MAX_ROWS)}</p>}
      {editing !== undefined && (
        <AdoptDialog
          row={editing}
          onSubmit={(settings) => adopt(editing, settings)}
          onClose={() => setEditing(undefined)}
        />
      )}
      {editing === undefined && adopted !== undefined && (
        <LimitsDialog key={adopted.device} {...adopted} onClose={() => setAdopted(undefined)} />
      )}
    </Panel>
  );
}

function SensorCells({ sensor, name, heard, adoption }: SensorRow) {
  const t = gatewayTexts.value;
  const { values = [], last_seen: lastSeen = null } = heard ?? {};
  const isRead = isPlainSender(heard) && values.length > 0;
  const fields = isRead ? [] : (heard?.fields ?? []);
  const details = [
    name !== sensor && sensor,
    adoption?.model ?? heard?.product,
    heard?.source,
    adoption?.disabled === true && t.disabled,
  ];
  return (
    <>
      <td>
        {adoption === undefined ? (
          <b>{name}</b>
        ) : (
          <a href={`/devices/${encodeURIComponent(adoption.device)}`}>{name}</a>
        )}
        <p class="small soft">{details.filter(Boolean).join(' · ')}</p>
      </td>
      <td>
        {heard?.station ? <StationStatus {...heard} station={heard.station} /> : <ValueList values={values} />}
        {fields.map(({ field, value }) => (
          <span key={field} class="value soft">
            {field} {formatValue(value)} ({t.unmapped})
          </span>
        ))}
        {heard !== undefined && values.length + fields.length === 0 && (
          <span class="soft">
            {adoption ? t.noValues : heard.station ? t.notSubscribed : heard.models ? t.needsModel : t.noValues}
          </span>
        )}
      </td>
      <td class="num nowrap soft">{lastSeen !== null && <TimeAgo ms={lastSeen * 1000} />}</td>
    </>
  );
}

interface SensorButtonsProps {
  readonly row: SensorRow;
  readonly onAdopt: () => void;
  readonly onEdit: () => void;
}

function SensorButtons({ row: { name, heard, adoption }, onAdopt, onEdit }: SensorButtonsProps) {
  const t = gatewayTexts.value;
  if (adoption !== undefined || heard === undefined) {
    return (
      <button class="btn" aria-label={t.editTitle(name)} onClick={onEdit}>
        {t.edit}
      </button>
    );
  }
  const needsMapping = heard.values.length === 0 && (heard.fields ?? []).length > 0;
  const hasSuggestions = Object.keys(heard.suggested_names ?? {}).length > 0;
  const needsInput = heard.resumes !== null || heard.models !== undefined || needsMapping || hasSuggestions;
  const label = heard.resumes === null ? t.adopt : t.resume;
  return (
    <>
      {!needsInput && (
        <button class="btn bare" aria-label={t.optionsFor(name)} onClick={onEdit}>
          {t.options}
        </button>
      )}
      <button class="btn main" aria-label={`${label} ${name}`} onClick={needsInput ? onEdit : onAdopt}>
        {needsInput ? `${label}…` : label}
      </button>
    </>
  );
}
