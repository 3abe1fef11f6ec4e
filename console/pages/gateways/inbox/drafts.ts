/** What the user has entered for each new sensor, and the adoption that results from it. */
import { isUnheard, type NewSensor } from '../../../../contracts/api/gateways.ts';
import type { FieldMapping } from '../../../../contracts/protocol/gateway.ts';
import { proposeFields } from '../../../../contracts/api/proposed-fields.ts';

/** Texts as typed. An empty one leaves the choice to the platform. */
export interface SensorSettings {
  readonly name: string;
  readonly site: string;
  readonly device: string;
  /** The sensor continues the existing `device`. */
  readonly resume: boolean;
  readonly model: string;
  readonly fields: FieldMapping;
  readonly lat: string;
  readonly lon: string;
}

export interface Draft extends SensorSettings {
  readonly isSelected: boolean;
  /** The site was chosen in this row, so it no longer follows the rows above. */
  readonly hasOwnSite: boolean;
  /** By field, the key of the row in which its unit was chosen. */
  readonly unitLeaders: ReadonlyMap<string, string>;
  /** The user has changed a setting. */
  readonly isEdited: boolean;
  /** Why its last adoption failed. */
  readonly error?: string | undefined;
}

export interface InboxRow {
  readonly key: string;
  readonly sensor: NewSensor;
  readonly draft: Draft;
}

export const NO_SETTINGS: SensorSettings = {
  name: '',
  site: '',
  device: '',
  resume: false,
  model: '',
  fields: {},
  lat: '',
  lon: '',
};

export const keyOf = ({ gateway, sensor }: NewSensor): string => `${gateway}/${sensor}`;

export const needsMapping = ({ values, fields = [] }: NewSensor, draft: SensorSettings): boolean =>
  !draft.resume && values.length === 0 && fields.length > 0 && Object.keys(draft.fields).length === 0;

export const needsModel = ({ models }: NewSensor, draft: SensorSettings): boolean =>
  !draft.resume && models !== undefined && draft.model === '';

/** A resumed device keeps its site. Stations of one site would share one vote. */
export const takesSite = ({ sensor, draft }: InboxRow): boolean => !draft.resume && sensor.station === undefined;

/** The draft of a row that the user has not touched. */
export function initialDraft(sensor: NewSensor): Draft {
  const resume = sensor.resumes !== null;
  const suggested = resume ? [] : Object.entries(sensor.suggested_names ?? {});
  const settings: SensorSettings = {
    ...NO_SETTINGS,
    name: resume ? '' : (sensor.name ?? ''),
    device: sensor.resumes ?? '',
    resume,
    fields: Object.fromEntries(suggested.map(([metric, usual]) => [metric, [usual, null]])),
  };
  // Proposals make no row ready: the field that matters may be one of the others.
  const isReady = !needsMapping(sensor, settings) && !needsModel(sensor, settings);
  const isWanted = sensor.state === 'waiting' || (sensor.state === 'retired' && resume);
  const isSelected = isReady && isWanted && !isUnheard(sensor);
  const fields = { ...settings.fields, ...proposeFields(sensor) };
  return { ...settings, fields, isSelected, hasOwnSite: false, unitLeaders: new Map(), isEdited: false };
}

/** The rows that take the site chosen at `index`: the selected ones below it, up to the next that has its own. */
export function rowsFollowing(rows: readonly InboxRow[], index: number): readonly InboxRow[] {
  const below = rows.slice(index + 1).filter((row) => row.draft.isSelected && takesSite(row));
  const end = below.findIndex(({ draft }) => draft.hasOwnSite);
  return end === -1 ? below : below.slice(0, end);
}

/** The body of the request that adopts a sensor. It leaves out what is empty. */
export function adoptionOf(sensor: string, { name, site, device, resume, model, fields, lat, lon }: SensorSettings) {
  return {
    sensor,
    ...(name.trim() !== '' && { name: name.trim() }),
    ...(site !== '' && { site }),
    ...(device !== '' && { device }),
    ...(resume && { resume }),
    ...(model !== '' && { model }),
    ...(Object.keys(fields).length > 0 && { fields }),
    ...(lat !== '' && { lat: Number(lat), lon: Number(lon) }),
  };
}
