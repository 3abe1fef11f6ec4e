import { GATEWAY_LIMITS, type UnitSource } from '../../../contracts/protocol/gateway.ts';
import type { FieldOutcome } from '../sources/decoder.ts';
import { traitsOf, type DropCode } from '../sources/drop-codes.ts';
import { parseScalar } from '../sources/scalar.ts';
import { clipMessage, clipName } from './clip.ts';

const MAX_SENT_VALUES = 24;
const NEEDS_MAPPING: ReadonlySet<DropCode | undefined> = new Set(['unmapped', 'free_text', 'text']);
const UNMAPPED_REASON = 'No metric and unit are mapped to this field.';
const FREE_TEXT_REASON = 'The text is neither a number nor a known word for on or off.';

interface NotUnderstoodField {
  readonly field: string;
  readonly value?: number | boolean | string;
  readonly code: DropCode;
  readonly reason: string;
}

interface Origin {
  readonly field: string;
  readonly unitSource: UnitSource | undefined;
  readonly statedUnit: string | undefined;
}

/** A value that only a mapping may make sense of. */
interface SentValue {
  readonly field: string;
  readonly value: number | boolean | string;
  readonly time: number;
}

interface SensorFields {
  /** Oldest first. A field's earlier texts stay, because its latest may be a routine one. */
  sent: SentValue[];
  /** By metric. */
  readonly origins: Map<string, Origin>;
  /** By field. Least recent first. */
  readonly notUnderstood: Map<string, NotUnderstoodField>;
}

/** What became of each sensor's fields the last time that it sent them. */
export class FieldLog {
  readonly #sensors = new Map<string, SensorFields>();

  record(outcomes: readonly FieldOutcome[], atS: number): void {
    for (const { device, field, value, metric, code, reason, unitSource, statedUnit } of outcomes) {
      const { origins, notUnderstood } = this.#fieldsOf(device);
      const isWord = code === undefined && typeof value === 'string' && typeof parseScalar(value) !== 'number';
      if (isWord || NEEDS_MAPPING.has(code)) this.#noteSent(device, clipName(field), value, atS);
      if (code === undefined && metric !== undefined) {
        const known = origins.get(metric);
        if (known?.field !== field || known.unitSource !== unitSource || known.statedUnit !== statedUnit)
          origins.set(metric, { field: clipName(field), unitSource, statedUnit });
      }
      if (notUnderstood.size > 0) notUnderstood.delete(field.slice(0, GATEWAY_LIMITS.nameChars));
      if (code === undefined || traitsOf(code).isNotUnderstood !== true) continue;
      notUnderstood.set(clipName(field), {
        field: clipName(field),
        ...describeValue(value),
        code,
        reason: clipMessage(reason ?? (code === 'free_text' ? FREE_TEXT_REASON : UNMAPPED_REASON)),
      });
      for (const oldest of notUnderstood.keys()) {
        if (notUnderstood.size <= GATEWAY_LIMITS.notUnderstood) break;
        notUnderstood.delete(oldest);
      }
    }
  }

  get size(): number {
    return this.#sensors.size;
  }

  originOf(sensor: string, metric: string): Origin | undefined {
    return this.#sensors.get(sensor)?.origins.get(metric);
  }

  sentValuesOf(sensor: string): readonly SentValue[] {
    return this.#sensors.get(sensor)?.sent ?? [];
  }

  notUnderstoodOf(sensor: string): NotUnderstoodField[] {
    return [...(this.#sensors.get(sensor)?.notUnderstood.values() ?? [])];
  }

  retain(isKnown: (sensor: string) => boolean): void {
    for (const sensor of this.#sensors.keys()) if (!isKnown(sensor)) this.#sensors.delete(sensor);
  }

  move(from: string, to: string): void {
    this.#sensors.set(to, this.#fieldsOf(from));
  }

  /** Forgets a metric without a new name. */
  renameMetrics(sensor: string, nameOf: (metric: string) => string | undefined): void {
    const { origins } = this.#fieldsOf(sensor);
    const before = [...origins];
    origins.clear();
    for (const [metric, origin] of before) {
      const name = nameOf(metric);
      if (name !== undefined) origins.set(name, origin);
    }
  }

  #noteSent(sensor: string, field: string, given: unknown, time: number): void {
    const scalar = parseScalar(given);
    const { value } = describeValue(typeof scalar === 'number' ? scalar : given);
    if (value === undefined || scalar === 'no_value') return;
    const fields = this.#fieldsOf(sensor);
    const isKept = (earlier: SentValue) =>
      earlier.field !== field || (typeof value === 'string' && earlier.value !== value);
    fields.sent = [...fields.sent.filter(isKept), { field, value, time }].slice(-MAX_SENT_VALUES);
  }

  #fieldsOf(sensor: string): SensorFields {
    const known = this.#sensors.get(sensor);
    if (known !== undefined) return known;
    const created = { sent: [], origins: new Map(), notUnderstood: new Map() };
    this.#sensors.set(sensor, created);
    return created;
  }
}

function describeValue(value: unknown): Pick<NotUnderstoodField, 'value'> {
  if (typeof value === 'string') return { value: clipName(value) };
  const isScalar = typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value));
  return isScalar ? { value } : {};
}
