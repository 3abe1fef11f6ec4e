import type { SensorHealth, SensorProblemView } from '../../../contracts/api/sensor-health.ts';
import { formatTable } from '../../output/table.ts';

const rounded = (value: number): number => Number(value.toPrecision(3));

export function formatHealth(
  health: SensorHealth | undefined,
  problems: readonly SensorProblemView[],
): readonly string[] {
  if (health === undefined) return [];
  const { accelerometer: sensor, skipped } = health;
  const facts = sensor && [
    `${rounded(sensor.sample_rate_hz)} Hz`,
    `noise ${rounded(sensor.noise_m_s2)} m/s²`,
    ...(sensor.at_rest_m_s2 === null ? [] : [`${sensor.at_rest_m_s2.toFixed(2)} m/s² at rest`]),
    ...(sensor.tilt_degrees === null ? [] : [`tilt ${sensor.tilt_degrees.toFixed(1)}°`]),
    `${sensor.gaps} recent ${sensor.gaps === 1 ? 'gap' : 'gaps'}`,
  ];
  const rows = skipped.map(({ rule, metric, reason, count, last_at: at, fix }) => [
    rule,
    metric,
    reason,
    String(count),
    at,
    fix,
  ]);
  return [
    '',
    ...(facts === null ? [] : [`sensor    ${facts.join(', ')}`]),
    ...(problems.length === 0 ? ['health    no problem found'] : []),
    ...problems.flatMap(({ cause, fix }) => [`problem   ${cause}`, `fix       ${fix}`]),
    ...(rows.length === 0
      ? []
      : ['', ...formatTable(['skipped by', 'metric', 'reason', 'readings', 'last', 'fix'], rows)]),
  ];
}
