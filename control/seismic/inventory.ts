import { setImmediate } from 'node:timers/promises';
import {
  channelCodeOf,
  orientationOf,
  SEISMIC_METRICS,
  sensorKindOf,
  SENSORS,
} from '../../core/seismic-formats/channel-codes.ts';
import { overlaps, TEST_NETWORK, type SeismicChannel } from '../../core/seismic-formats/channel.ts';
import { matchesCode, type CodePatterns } from '../../core/seismic-formats/code-patterns.ts';
import { deviceVisibleSql, type Actor } from '../actor.ts';
import type { DatabaseStore } from '../stores.ts';
import { loadRatePeriods, type RatedSeries, type RatePeriod } from './sample-rates.ts';
import { loadStationPeriods, wholeMsSql, type StationPeriod } from './station-epochs.ts';

export interface InventoryStores extends DatabaseStore {
  /** The setting `TELLTALE_FDSN_NETWORK`. */
  readonly network: string;
}

/** Selects the channel epochs that match the codes and overlap the period (Unix milliseconds, inclusive). */
export interface ChannelSelection extends CodePatterns {
  readonly startMs?: number | undefined;
  readonly endMs?: number | undefined;
}

export interface ChannelFilter extends ChannelSelection {
  readonly devices?: readonly string[] | undefined;
  /** The lines of a bulk request: a channel must also match one of them. */
  readonly anyOf?: readonly ChannelSelection[] | undefined;
}

interface StationRow {
  readonly device: string;
  readonly station: string;
  readonly name: string | null;
  readonly model: string | null;
  readonly isMobile: boolean;
}

interface SeriesRow extends RatedSeries {
  readonly metric: string;
  readonly unit: string | null;
  /** The device's registration or the hour of its first reading, whichever is earlier. */
  readonly sinceMs: number;
}

/** Raspberry Shakes are installed facing north, and the gateway maps their east channel to x. */
const ALIGNED_MODEL = /^(rs)?[\W_]*[34]d/i;
const ITEMS_PER_TURN = 20;

/**
 * Lists the channel epochs that the actor may see, ordered by network, station, station epoch, channel and start.
 * Includes retired devices. A channel exists once its metric has readings.
 */
export async function listChannels(
  { database, network }: InventoryStores,
  actor: Pick<Actor, 'zones'>,
  filter: ChannelFilter = {},
): Promise<SeismicChannel[]> {
  const { rows } = await database.query<StationRow>(
    `SELECT d.id AS device, s.code AS station, d.name, g.model, d.class = 'mobile' AS "isMobile"
     FROM devices d JOIN station_codes s ON s.device_id = d.id LEFT JOIN gateway_devices g ON g.device_id = d.id
     WHERE ($2::text[] IS NULL OR d.id = ANY($2)) AND ${deviceVisibleSql('$1')}
       AND EXISTS (SELECT FROM metrics m WHERE m.device_id = d.id AND m.name = ANY($3))`,
    [actor.zones, filter.devices ?? null, SEISMIC_METRICS],
  );
  const stations = await select(rows, filter, (patterns, { station }) => matchesCode(patterns.station, station));
  if (stations.length === 0) return [];
  const ids = stations.map(({ device }) => device);
  const series = await loadSeries({ database }, ids);
  const rates = await loadRatePeriods(database, series);
  const [seriesOf, epochsOf] = [byDevice(series), byDevice(await loadStationPeriods(database, actor, ids))];
  const channels = stations.flatMap((station) => {
    const own = (seriesOf.get(station.device) ?? []).map((each) => ({ ...each, periods: rates.get(each) ?? [] }));
    return channelsOf({ ...station, network }, own, epochsOf.get(station.device) ?? []);
  });
  return (await select(channels, filter, matchesSelection)).sort(compareChannels);
}

export function matchesSelection(selection: ChannelSelection, channel: SeismicChannel): boolean {
  return (
    matchesCode(selection.station, channel.station) &&
    matchesCode(selection.network, channel.network) &&
    matchesCode(selection.location, channel.location) &&
    matchesCode(selection.channel, channel.channel) &&
    overlaps(channel, selection.startMs, selection.endMs)
  );
}

/** Matching thousands of patterns takes long, so it yields to other requests. */
async function select<Item>(
  items: readonly Item[],
  filter: ChannelFilter,
  matches: (selection: ChannelSelection, item: Item) => boolean,
): Promise<Item[]> {
  const selected: Item[] = [];
  for (const [index, item] of items.entries()) {
    if (index % ITEMS_PER_TURN === ITEMS_PER_TURN - 1) await setImmediate();
    if (matches(filter, item) && (filter.anyOf?.some((each) => matches(each, item)) ?? true)) selected.push(item);
  }
  return selected;
}

async function loadSeries({ database }: DatabaseStore, devices: readonly string[]): Promise<SeriesRow[]> {
  const firstHour = '(SELECT min(time) FROM readings_hour h WHERE h.device_id = d.id AND h.metric_id = m.metric_id)';
  const { rows } = await database.query<SeriesRow>(
    `SELECT d.id AS device, m.metric_id AS "metricId", m.name AS metric, m.unit, r.periods,
       ${wholeMsSql('r.checked_at')} AS "checkedMs", ${wholeMsSql(`least(d.created_at, ${firstHour})`)} AS "sinceMs"
     FROM metrics m JOIN devices d ON d.id = m.device_id LEFT JOIN sample_rates r USING (device_id, metric_id)
     WHERE d.id = ANY($1) AND m.name = ANY($2)`,
    [devices, SEISMIC_METRICS],
  );
  // Like the detection rules, this takes a metric without a unit to be in SI units.
  return rows.filter(({ metric, unit }) => unit === null || unit === SENSORS[sensorKindOf(metric)].unit);
}

/** A new epoch starts whenever the position, the status or the sample rate changes. */
function channelsOf(
  { name: deviceName, model, ...station }: StationRow & { readonly network: string },
  series: readonly (SeriesRow & { readonly periods: readonly RatePeriod[] })[],
  epochs: readonly StationPeriod[],
): SeismicChannel[] {
  const openedMs = Math.min(...series.flatMap(({ sinceMs, periods }) => [sinceMs, periods[0]?.startMs ?? sinceMs]));
  return epochs.flatMap(({ position, untilMs, isTest, isVisible }, at) => {
    if (!isVisible) return [];
    const stationEpoch = { startMs: epochs[at - 1]?.untilMs ?? openedMs, endMs: untilMs };
    const network = isTest ? TEST_NETWORK : station.network;
    return series.flatMap(({ metric, metricId, periods }) => {
      const sensor = sensorKindOf(metric);
      const { unit, countsPerUnit } = SENSORS[sensor];
      const orientation = orientationOf(metric, ALIGNED_MODEL.test(model ?? ''));
      return periods.flatMap(({ rateHz, startMs: changedMs }, index): SeismicChannel[] => {
        const startMs = Math.max(stationEpoch.startMs, index === 0 ? openedMs : changedMs);
        const endMs = Math.min(untilMs ?? Infinity, periods[index + 1]?.startMs ?? Infinity);
        if (startMs >= endMs) return [];
        return [
          {
            ...station,
            deviceName,
            location: '',
            channel: channelCodeOf(sensor, rateHz, orientation),
            metric,
            metricId,
            sensor,
            unit,
            countsPerUnit,
            rateHz,
            position,
            stationEpoch,
            network,
            isTest,
            azimuth: orientation.azimuth,
            dip: orientation.dip,
            startMs,
            endMs: endMs === Infinity ? null : endMs,
          },
        ];
      });
    });
  });
}

function byDevice<Row extends { readonly device: string }>(rows: readonly Row[]): Map<string, Row[]> {
  const groups = new Map<string, Row[]>();
  for (const row of rows) groups.set(row.device, [...(groups.get(row.device) ?? []), row]);
  return groups;
}

const compareCodes = (a: string, b: string): number => Number(a > b) - Number(a < b);

const compareChannels = (a: SeismicChannel, b: SeismicChannel): number =>
  compareCodes(a.network, b.network) ||
  compareCodes(a.station, b.station) ||
  a.stationEpoch.startMs - b.stationEpoch.startMs ||
  compareCodes(a.channel, b.channel) ||
  a.startMs - b.startMs;
