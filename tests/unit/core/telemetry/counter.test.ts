import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isCounter } from '../../../../core/telemetry/counter.ts';

test('energy and cubic metres are counters unless named otherwise, and litres and counts only by their name', () => {
  const counters = ['energy J', 'Total J', 'gas m3', 'tank_total m3', 'water_meter l', 'water l', 'pulses count'];
  const others = [
    'tank m3',
    'water_level m3',
    'battery_energy J',
    'Yesterday J',
    'energy_today J',
    'oil l',
    'people count',
    'total_power W',
  ];
  const recognised = [...counters, ...others].filter((each) => {
    const [name = '', unit = null] = each.split(' ');
    return isCounter({ name, unit });
  });
  assert.deepEqual(recognised, counters);
});
