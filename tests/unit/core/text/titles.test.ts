import assert from 'node:assert/strict';
import { test } from 'node:test';
import { offlineHeadlineOf, spanishLimitHeadlineOf } from '../../../../core/detection/rules/limit-headline.ts';
import { distinctRuleTitles } from '../../../../core/detection/rules/rule-titles.ts';
import { metricTitleOf } from '../../../../core/text/metric-title.ts';

test("the offline switch's stored title reads as offline for a device, and as stale for a value", () => {
  for (const stored of ['Sensor silent', 'Sensor sin datos']) {
    assert.equal(offlineHeadlineOf(stored, '', 'en'), 'Device offline');
    assert.equal(offlineHeadlineOf(stored, 'humidity', 'en'), 'Stale value');
    assert.equal(spanishLimitHeadlineOf(stored, ''), 'Dispositivo sin conexión');
    assert.equal(spanishLimitHeadlineOf(stored, 'humidity'), 'Valor desactualizado');
  }
  assert.equal(distinctRuleTitles([{ id: 'a', headline: 'Sensor silent' }]).get('a'), 'Device offline');
  assert.equal(offlineHeadlineOf('Freezer unplugged', '', 'en'), undefined);
});

test('common metrics have Spanish names, also with a unit after them', () => {
  assert.deepEqual(
    ['contact', 'energy', 'energy_kwh', 'water_m3', 'gizmo_l'].map((metric) => metricTitleOf(metric, 'es')),
    ['Contacto', 'Energía', 'Energía kwh', 'Agua m3', 'Gizmo l'],
  );
});
