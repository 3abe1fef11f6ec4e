import assert from 'node:assert/strict';
import type { Result } from '../../core/result.ts';
import type { Reading, ReadingWarning } from '../../core/telemetry/reading.ts';
import { resolveSenmlPack } from '../../core/telemetry/senml/resolve-pack.ts';
import type {
  SenmlResolveContext,
  PackValidationError,
  ResolvedSenmlPack,
} from '../../core/telemetry/senml/resolver.ts';

export interface ResolvedReading extends Reading {
  readonly isRelative: boolean;
  readonly sentIn?: string;
  readonly warning?: ReadingWarning;
}

/** A resolved pack as one object per reading, which is easier to assert on than columns. */
export function readingsOf({ columns, relative, warnings, secondaryUnits }: ResolvedSenmlPack): ResolvedReading[] {
  return columns.metric.map((metricIndex, index) => {
    const metric = columns.metrics[metricIndex] ?? assert.fail('a reading names no metric');
    const [sentIn, warning] = [secondaryUnits.get(metric), warnings.get(index)];
    return {
      metric,
      timeUs: columns.time_us[index] ?? NaN,
      isRelative: relative.includes(index),
      unit: columns.units[metricIndex] ?? undefined,
      value: columns.value[index] ?? undefined,
      sum: columns.sum?.[index] ?? undefined,
      ...(sentIn !== undefined && { sentIn }),
      ...(warning !== undefined && { warning }),
    };
  });
}

export function parsePack(
  input: unknown,
  context: SenmlResolveContext,
): Result<readonly ResolvedReading[], readonly PackValidationError[]> {
  const pack = resolveSenmlPack(input, context);
  return pack.ok ? { ok: true, value: readingsOf(pack.value) } : pack;
}
