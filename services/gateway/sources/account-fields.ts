/** The step after every decoder. It gives each field of a message one outcome: stored, ignored on purpose, or lost. */
import { chooseUnit } from './choose-unit.ts';
import { isPlainSource, type DiscoveredDevice, type DropReason, type FieldOutcome } from './decoder.ts';
import type { DeviceState } from './device-state.ts';
import { traitsOf, type DropCode } from './drop-codes.ts';
import { normalizeWaveform } from './normalize-waveform.ts';
import { normalizeValues } from './normalize.ts';
import { parseScalar, parseStateWord } from './scalar.ts';
import { followTimeField } from './sensor-clock.ts';
import {
  explainMissingTime,
  quote,
  textOf,
  truncate,
  type DeviceReport,
  type SkippedField,
  type SourceField,
  type SourceResult,
  type SourceValue,
} from './source.ts';
import { withStoredUnit } from './stored-units.ts';
import { UnreadValue } from './unread-value.ts';
import type { NamedValue, NormalizeContext } from './verdict.ts';

/** Plain senders upload backlogs, and have limits of their own. */
const MAX_VALUES_PER_DEVICE = 1000;
const MAX_OFFERED_FIELDS = 64;
const MAX_FIELD_LENGTH = 100;
const MAX_LISTED_FIELDS = 5;
/** Bounds the memory of a large batch. Its oldest outcomes are forgotten. */
const MAX_OUTCOMES = 20_000;
const TOO_MANY_VALUES = new UnreadValue('limit', `Only the first ${MAX_VALUES_PER_DEVICE} values are read.`);

/** Collects the outcomes of one message. */
export class FieldAccount {
  /** By device and metric: why the message's last value of it was lost. */
  readonly #losses = new Map<string, DropReason>();
  readonly #outcomes: FieldOutcome[] = [];
  readonly #result: SourceResult;
  /** The fields that no report claims. They count for the first device. */
  #unclaimed: readonly SkippedField[] = [];
  readonly #hasSharedFields: boolean = false;

  constructor(result: SourceResult) {
    this.#result = result;
    if (result.fields === undefined) return;
    const claims = result.reports.flatMap(({ values = [], skipped = [] }) => [...values, ...skipped]);
    const claimed = new Set(claims.map(({ field }) => field));
    this.#hasSharedFields = claimed.size < claims.length;
    // A list or an object that is read as one value is one field.
    const wholes = claims.filter(({ value }) => isObjectOrList(value)).map(({ field }) => field);
    this.#unclaimed = result.fields
      .filter(({ field }) => !claimed.has(field) && !wholes.some((whole) => isInside(field, whole)))
      .map((field) => judgeUnclaimed(field, result.ignores?.(field)));
  }

  get losses(): DropReason[] {
    return [...this.#losses.values()];
  }

  /** Several metrics or devices may read one field of a JSON message. It counts as stored if any of them stores it. */
  get outcomes(): readonly FieldOutcome[] {
    if (!this.#hasSharedFields) return this.#outcomes;
    const byField = new Map<string, FieldOutcome>();
    for (const each of this.#outcomes) if (byField.get(each.field)?.outcome !== 'stored') byField.set(each.field, each);
    return [...byField.values()];
  }

  add(report: DeviceReport, context: NormalizeContext): void {
    const { device, dropped } = context;
    if (report.waveform !== undefined) {
      const verdict = normalizeWaveform(report.waveform, context);
      this.#record({ device: device.id, field: report.waveform.metric, value: undefined, ...verdict });
    }
    const skipped = this.#takeSkipped(report);
    const values = this.#nameValues(withUsableTimes(report, context), skipped, context);
    const unread = skipped.map((field) => this.#skip(device.id, field));
    const reasons = explainSkipped(unread, device.id);
    const isExplained = reasons.length > 0 || this.#result.dropped.some(isExplanation);
    if (report.values !== undefined && values.length === 0 && !isExplained)
      reasons.push({ code: 'no_value', message: 'The message has no sensor values.', device: device.id });
    for (const reason of reasons) dropped.push(reason);
    offerForMapping(device, report.values ?? [], skipped);
    if (values.length === 0 && device.metrics.size === 0 && device.unmapped.length > 0) device.needs = 'fields';
    const verdicts = normalizeValues(values, context);
    for (const [index, { given, unit, name }] of values.entries()) {
      const { metric = name, code, reason } = verdicts[index] ?? {};
      const { field, value } = given;
      const origin = { unitSource: unit.source, statedUnit: unit.conversion?.stated };
      this.#record({ device: device.id, field, value, metric, code, reason, ...origin });
    }
  }

  /** Accounts for a report whose device the gateway has no room for. */
  refuse(report: DeviceReport, device: string, reason: string): void {
    for (const { field, value } of report.values ?? []) this.#record({ device, field, value, code: 'limit', reason });
    for (const field of this.#takeSkipped(report)) this.#skip(device, field);
  }

  #takeSkipped({ skipped = [], unclaimed = [] }: DeviceReport): SkippedField[] {
    const own = unclaimed.map((field) => judgeUnclaimed(field, this.#result.ignores?.(field)));
    const fields = [...skipped, ...own, ...this.#unclaimed];
    this.#unclaimed = [];
    return fields;
  }

  /** @param skipped receives the texts that are no readings */
  #nameValues(values: readonly SourceValue[], skipped: SkippedField[], context: NormalizeContext): NamedValue[] {
    const { table, device, dropped } = context;
    const maxValues = isPlainSource(this.#result.source) ? Infinity : MAX_VALUES_PER_DEVICE;
    const named: NamedValue[] = [];
    const newKeys = new Set<string>();
    for (const [index, each] of values.entries()) {
      const given = index < maxValues ? each : { ...each, value: TOO_MANY_VALUES };
      const known = table.metrics.find(device, given);
      if (given.mayBeFreeText === true && known === undefined && !newKeys.has(given.key) && isFreeText(given.value)) {
        skipped.push({ field: given.field, value: given.value, code: 'free_text' });
        continue;
      }
      if (known === undefined) newKeys.add(given.key);
      const name = known?.name ?? table.metrics.proposeName(device, given);
      const unit = chooseUnit(given, known);
      if (unit.warning !== undefined)
        dropped.push({ code: 'unit_unused', message: unit.warning, device: device.id, metric: name });
      named.push(withStoredUnit({ given, name, unit }, known, context));
    }
    return named;
  }

  #skip(device: string, { field, value, code, reason }: SkippedField): FieldOutcome {
    return this.#record({ device, field, value, code, reason });
  }

  #record(given: Omit<FieldOutcome, 'outcome'>): FieldOutcome {
    const { device, field, value, metric, code, reason, unitSource, statedUnit } = given;
    const outcome = outcomeOf(code);
    if (metric !== undefined && code !== undefined && outcome === 'lost' && this.#losses.size < MAX_OUTCOMES)
      this.#losses.set(`${device} ${metric}`, { code, message: reason ?? '', device, metric });
    else if (outcome === 'stored' && this.#losses.size > 0) this.#losses.delete(`${device} ${metric}`);
    const recorded = { device, field, value, outcome, metric, code, reason, unitSource, statedUnit };
    if (this.#outcomes.push(recorded) > MAX_OUTCOMES) this.#outcomes.splice(0, MAX_OUTCOMES / 2);
    return recorded;
  }
}

function outcomeOf(code: DropCode | undefined): FieldOutcome['outcome'] {
  if (code === undefined) return 'stored';
  return traitsOf(code).kind === 'lost' ? 'lost' : 'ignored';
}

const isExplanation = ({ code }: DropReason): boolean => traitsOf(code).kind !== 'warning';

const isFreeText = (value: unknown): boolean =>
  typeof value === 'string' && parseScalar(value) === 'text' && parseStateWord(value) === undefined;

const isObjectOrList = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && !(value instanceof UnreadValue);

const isInside = (field: string, whole: string): boolean =>
  field.startsWith(`${whole}.`) || field.startsWith(`${whole}[`);

function judgeUnclaimed({ field, value }: SourceField, ignoredAs: DropCode | undefined): SkippedField {
  if (ignoredAs !== undefined) return { field, value, code: ignoredAs };
  if (value instanceof UnreadValue) return { field, value, code: value.code, reason: value.reason };
  if (parseScalar(value) === 'no_value') return { field, value, code: 'not_a_reading' };
  return { field, value, code: isFreeText(value) ? 'free_text' : 'unmapped' };
}

/** Replaces the time of the values that a time field dates, if that field is no usable clock. */
function withUsableTimes({ values = [], timeField }: DeviceReport, context: NormalizeContext): readonly SourceValue[] {
  if (timeField === undefined) return values;
  const { device, message, dropped } = context;
  const { field, value, seconds } = timeField;
  if (seconds !== undefined) device.timeField = followTimeField(device.timeField, seconds, message.at);
  if (seconds !== undefined && device.timeField?.isClock === true) return values;
  if (values.length > 0) dropped.push({ ...explainMissingTime(field, value), device: device.id });
  return values.map((given) => (given.time === seconds ? { ...given, time: undefined } : given));
}

function explainSkipped(skipped: readonly FieldOutcome[], device: string): DropReason[] {
  const reasons = new Map<string, DropReason>();
  const unmapped = new Set<string>();
  for (const { field, code, reason } of skipped) {
    if (code === 'unmapped' || code === 'free_text') unmapped.add(field);
    else if (code !== undefined && reason !== undefined) reasons.set(reason, { code, message: reason, device });
  }
  if (unmapped.size === 0) return [...reasons.values()];
  const names = [...unmapped].slice(0, MAX_LISTED_FIELDS).map(quote);
  const more = unmapped.size > names.length ? ` and ${unmapped.size - names.length} more` : '';
  const message = `No metric and unit are mapped to ${names.join(', ')}${more}.`;
  return [...reasons.values(), { code: 'unmapped', message, device }];
}

/** Updates the fields that a person can map, with their last values. */
function offerForMapping(device: DeviceState, values: readonly SourceValue[], skipped: readonly SkippedField[]): void {
  const offered = new Map<string, DiscoveredDevice['unmapped'][number]>();
  const offer = ({ field, value: given }: SourceField): void => {
    const value = parseScalar(given);
    if (value === 'no_value' || typeof given === 'object' || field.length > MAX_FIELD_LENGTH) return;
    offered.set(field, { field, value: value === 'text' ? truncate(textOf(given), MAX_FIELD_LENGTH) : value });
  };
  for (const each of values) if (each.isMappable === true) offer(each);
  for (const each of skipped) if (each.isMappable ?? traitsOf(each.code).isMappable) offer(each);
  if (offered.size === 0) return;
  // Texts go last, so that they do not displace numbers from a full list.
  const latest = [...offered.values()].sort(
    (a, b) => Number(typeof a.value === 'string') - Number(typeof b.value === 'string'),
  );
  // A sensor may send other fields in each message.
  const earlier = device.unmapped.filter(({ field }) => !offered.has(field));
  device.unmapped = [...latest, ...earlier].slice(0, MAX_OFFERED_FIELDS);
}
