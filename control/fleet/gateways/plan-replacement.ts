import { isPlainSender } from '../../../contracts/api/gateways.ts';
import type { ContinuedValue, SensorChoice } from '../../../contracts/api/replacements.ts';
import type { FieldMapping, HeardSensor, HeardTopic } from '../../../contracts/protocol/gateway.ts';
import { RuleIndex } from '../../../core/detection/engine/rule-index.ts';
import { proposeUnit } from '../../../core/telemetry/proposed-unit.ts';
import { parseSourceUnit } from '../../../core/telemetry/source-units.ts';
import { namesStateTexts, stateOfText } from '../../../core/telemetry/state-texts.ts';
import { escapeControlChars } from '../../../core/text/printable.ts';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import { loadRulesSelecting, type Queryable } from '../../alerting/limits/load-limits.ts';
import { loadTargetsWithSeries } from '../../alerting/rules/watched-devices.ts';
import { listConfiguredSeries } from '../metrics/metric-settings.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { matchValues, namesItsUnit, type StoredValue } from './match-values.ts';
import { listOfferedValues, type OfferedValue } from './offered-values.ts';
import { mayBeSameSensor } from './sensor-origins.ts';
import type { StoredAdoption } from './stored-gateway.ts';

interface Replacement extends Pick<SensorChoice, 'fields' | 'without'> {
  readonly heard: HeardSensor;
  readonly gateway: string;
  /** That gateway's last messages. */
  readonly topics: readonly HeardTopic[];
  /** Undefined for a device that signs for itself. */
  readonly previous: StoredAdoption | undefined;
}

export interface ReplacementPlan {
  readonly values: ContinuedValue[];
  readonly fields: FieldMapping | null;
  /** Replace refuses these, and an adoption warns of them. */
  readonly faults: string[];
  readonly warnings: string[];
}

/** Maps a new sensor's fields onto a device's stored values. Undefined if its own sensor has only changed gateways. */
export async function planReplacement(
  database: Queryable,
  device: string,
  { heard, gateway, topics, previous, fields: given = {}, without = [] }: Replacement,
): Promise<ReplacementPlan | undefined> {
  // A plain sender has only its name, which new hardware may well have been given.
  const isElsewhere = previous !== undefined && previous.gateway !== gateway && !isPlainSender(heard);
  if (isElsewhere && mayBeSameSensor(previous, heard)) return undefined;
  // The channels of stations and seismometers have fixed names.
  if (heard.station ?? heard.models) return { values: [], fields: null, faults: [], warnings: [] };
  const former = previous?.fields ?? {};
  const hasSameId = previous?.gateway === gateway && previous.sensor === heard.sensor;
  const stored = await loadStoredValues(database, device, former);
  const offers = listOfferedValues(heard, hasSameId ? former : {});
  const chosen = Object.values(given).map(([metric]) => metric);
  const unsent = listUnsent(heard, hasSameId ? topics : []).filter((metric) =>
    stored.some((each) => each.isWatched && each.name === metric),
  );
  const { values, misfits, fields } = matchValues(stored, {
    heard,
    offers,
    former,
    given,
    without: [...without, ...unsent],
  });
  const lost = values.filter(({ watched, field }) => watched && field === null);
  const unknown = without.filter((metric) => chosen.includes(metric) || !stored.some(({ name }) => name === metric));
  const faults = [
    ...unknown.map(
      (metric) => `${metric} cannot be left out, because ${device} has no such value, or a field is mapped to it`,
    ),
    ...misfits.map(
      ({ name, unit }) =>
        `${name} is stored ${unit === null ? 'without a unit' : `in ${unit}`}, which its new field does not fit: choose another field or unit, or correct the stored unit`,
    ),
    ...values.flatMap((value) => questionChangedUnit(value, offers, former)),
    ...lost
      .filter(({ metric }) => !without.includes(metric))
      .map(({ metric, options }) => {
        const cause = unsent.includes(metric)
          ? `the last message of ${heard.sensor} did not have it`
          : `no field of ${heard.sensor} clearly continues it`;
        return `a limit or rule watches ${metric}, but ${cause}: wait until it has sent that value, map a field to it if one measures the same (by unit: ${listFields(options)}), or leave it out`;
      }),
  ];
  const warnings = [
    ...lost
      .filter(({ metric }) => without.includes(metric))
      .map(({ metric }) => `${metric} gets no more readings, so an active alert on it lasts until somebody cancels it`),
    ...values
      .filter((value) => value.unit_guessed)
      .map(
        ({ field, metric, unit }) =>
          `${field} continues ${metric} in ${unit}, which is a guess: if that is wrong, change the sensor's mapping`,
      ),
    ...values.flatMap((value) => warnOfUnknownUnit(value, stored)),
    ...values.flatMap((value) => warnOfUnknownWords(value, offers, former)),
    ...Object.keys(given)
      .filter((field) => !offers.some((offer) => offer.field === field))
      .map((field) => `${heard.sensor} has not sent ${field} yet: check its spelling`),
  ];
  if (hasSameId)
    warnings.push(
      `the fields are those that the gateway last reported for ${heard.sensor}: if the new hardware was not yet sending half a minute ago, replace it again once it is`,
    );
  return { values, fields, faults, warnings };
}

/** One number cannot tell whether a new sensor has the unit that the owner chose for the old one, so a watched value needs an answer. */
function questionChangedUnit(value: ContinuedValue, offers: readonly OfferedValue[], former: FieldMapping) {
  const { metric, field, unit, watched, unit_guessed: isGuessed } = value;
  const formerUnit = Object.values(former).find(([name]) => name === metric)?.[1];
  const offer = offers.find((each) => each.field === field);
  const isSame = parseSourceUnit(formerUnit ?? '')?.stated === parseSourceUnit(unit ?? '')?.stated;
  if (!watched || !isGuessed || !formerUnit || isSame || offer === undefined || namesItsUnit(offer)) return [];
  return `${field} states no unit, and may be in ${unit} or, like the old sensor's, in ${formerUnit}: map it with its unit, such as ${field}=${metric}:${formerUnit}`;
}

/** Without a stored unit, nothing shows that a battery used to be in percent and is now in volts. */
function warnOfUnknownUnit({ metric, field, watched, options }: ContinuedValue, stored: readonly StoredValue[]) {
  const value = options.find((each) => each.field === field)?.value;
  const isUnitless = stored.some(({ name, unit }) => name === metric && unit === null);
  const likely = watched && isUnitless ? proposeUnit(metric, value) : undefined;
  if (likely === undefined) return [];
  return `${metric} is stored without a unit, and its new value ${value} seems to be in ${likely}: check that its limit still fits`;
}

/** The gateway drops words that it does not know, and the new sensor's word for an alarm is not seen until there is one. */
function warnOfUnknownWords(value: ContinuedValue, offers: readonly OfferedValue[], former: FieldMapping) {
  const { metric, field, unit, watched } = value;
  const hadWords = Object.values(former).some(([name, words]) => name === metric && namesStateTexts(words));
  const sent = offers.find((each) => each.field === field)?.value;
  const isMapped = namesStateTexts(unit) && (typeof sent !== 'string' || stateOfText(unit ?? '', sent) !== undefined);
  const maySendWords = hadWords || typeof sent === 'string';
  if (!watched || !maySendWords || field === null || isMapped) return [];
  return `${metric} has no mapping for the words of ${field}: if it sends words of its own, map them, as in on=Flooding,off=Normal, or its alarm may be lost`;
}

const listFields = (options: ContinuedValue['options']): string =>
  escapeControlChars(options.map(({ field }) => field).join(', ')) || 'none so far';

/** The gateway still lists the old hardware's values under a shared id. Those in its last messages are the new one's. */
function listUnsent({ sensor, values }: HeardSensor, topics: readonly HeardTopic[]): string[] {
  const latest = topics.flatMap(({ readings }) => readings.filter((each) => each.sensor === sensor));
  if (latest.length === 0) return [];
  return values.map(({ metric }) => metric).filter((metric) => !latest.some((each) => each.metric === metric));
}

/** Includes the metrics that are mapped but have had no reading yet. */
async function loadStoredValues(database: Queryable, device: string, former: FieldMapping): Promise<StoredValue[]> {
  const [target] = await loadTargetsWithSeries(database, null, device);
  if (target === undefined) return [];
  const rules = new RuleIndex(await loadRulesSelecting(database, target));
  const series = await listConfiguredSeries(database, [device]);
  const unsent = Object.values(former)
    .filter(([metric]) => !series.some(({ name }) => name === metric))
    .map(([name, spelling]) => ({ name, unit: parseSourceUnit(spelling ?? '')?.unit ?? null, isNumber: false }));
  const latest = await readLatestReadings(database, await loadSeriesAs(database, series, 'kept'));
  const stored = series.map((each, index) => ({ ...each, latest: latest[index]?.value }));
  return [...stored.filter(({ mergedInto }) => mergedInto === null), ...unsent].map((each) => ({
    ...each,
    isWatched: rules.rulesFor(each.name, target).length > 0,
  }));
}
