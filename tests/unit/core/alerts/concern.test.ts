import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byGravity, concernOf, type Concern, type Gravity } from '../../../../core/alerts/concern.ts';

const VALUES: Record<Concern, readonly string[]> = {
  hazard: [
    'leak',
    'water_leak',
    'waterLeak',
    'leak_detected',
    'flood',
    'moisture',
    'kitchen_smoke',
    'gas',
    'gas /',
    'co ppm',
    'carbon_monoxide',
  ],
  temperature: ['probe_1 Cel', 'leak_sensor Cel', 'temp', 'oven degF'],
  value: [
    'co2 /',
    'gas m3',
    'gas J',
    'gas_meter',
    'gas_tank %',
    'gas_resistance Ohm',
    'leakage_current A',
    'door',
    'color_temp K',
    'attempts',
  ],
  humidity: ['humidity %RH', 'rh %RH', 'moisture %', 'soil_moisture', 'bathroom_humidity /'],
  battery: ['battery %', 'battery_low', 'smoke_battery_low', 'BatV V', 'vbat V'],
  silence: [],
};

test('tells detectors from meters and measurements of the same name', () => {
  for (const [concern, values] of Object.entries(VALUES)) {
    for (const value of values) {
      const [metric = '', unit] = value.split(' ');
      assert.equal(concernOf('threshold', [{ metric, unit }]), concern, value);
    }
  }
});

test('ranks a silent leak detector as silence, and a formula by its gravest input', () => {
  assert.equal(concernOf('absence', [{ metric: 'leak' }]), 'silence');
  assert.equal(concernOf('formula', [{ metric: 'humidity' }, { metric: 'wall', unit: 'Cel' }]), 'temperature');
});

test('sorts by severity, concern, escalation and duration', () => {
  const sorted: Gravity[] = [
    { severity: 'Extreme', concern: 'silence' },
    { severity: 'Severe', concern: 'hazard' },
    { severity: 'Severe', concern: 'temperature', escalated: true, durationMs: 1 },
    { severity: 'Severe', concern: 'temperature', durationMs: 9 },
    { severity: 'Severe', concern: 'temperature', durationMs: 2 },
    { severity: 'Severe' },
    { severity: 'Severe', concern: 'battery', escalated: true },
    { severity: 'Severe', concern: 'humidity' },
    { severity: 'Severe', concern: 'silence', escalated: true },
    { severity: 'Minor', concern: 'hazard' },
  ];
  assert.deepEqual(sorted.toReversed().sort(byGravity), sorted);
});
