import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RULE_TEMPLATES } from '../../../../core/detection/rules/rule-templates.ts';
import { ruleSchema } from '../../../../core/detection/rules/rule.ts';
import { pointAtBearing } from '../../../../core/geo/position.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import type { FleetDevice } from '../../../../core/health/finding.ts';
import { RuleCoverageAnalyser } from '../../../../core/health/rule-coverage-analyser.ts';

const [TRIGGER, QUORUM] = RULE_TEMPLATES.find(({ id }) => id === 'earthquake-dense')?.rules ?? [];
const metricsOf = (...names: string[]) => new Map(names.map((name) => [name, 'm/s2']));

/** Changes to six accelerometers in a ring, of which the quorum needs four. */
interface Network {
  readonly stations?: number;
  readonly radiusKm?: number;
  readonly device?: (index: number) => Partial<FleetDevice>;
  /** Null for none. */
  readonly trigger?: object | null;
}

function check({ stations = 6, radiusKm = 10, device, trigger = {} }: Network) {
  const devices = Array.from({ length: stations }, (_, index): FleetDevice => ({
    id: `station-${index}`,
    site: null,
    owner: null,
    zones: [],
    tags: [],
    status: 'Actual',
    metrics: metricsOf('acc_x', 'acc_y', 'acc_z'),
    position: pointAtBearing({ lat: 0, lon: 0 }, (360 * index) / stations, radiusKm * 1000),
    ...device?.(index),
  }));
  const definitions = [QUORUM, ...(trigger === null ? [] : [{ ...TRIGGER, ...trigger }])];
  const rules = definitions.map((rule) => ruleSchema.parse({ ...rule, version: 1 }));
  const model = new RuleCoverageAnalyser({ rules, unreadableRules: [], devices, zones: new Map() });
  return model.alerting.flatMap((rule) => model.check(rule, undefined, 0));
}

test('a network with as many owners as the quorum needs has no finding', () => {
  assert.deepEqual(check({}), []);
  assert.deepEqual(check({ device: (index) => ({ owner: `owner-${index % 4}` }) }), []);
});

const NO_TRIGGER = [
  'trigger-missing',
  /is missing, disabled or emits no triggers/,
  /no existe, está desactivada/,
] as const;
const CASES: Readonly<Record<string, readonly [Network, code: string, english: RegExp, spanish: RegExp]>> = {
  'only two sites': [
    { device: (index) => ({ site: `site-${index % 2}` }) },
    'shared-votes',
    /6 devices share 2 sites: 2 eligible stations of 4 required/,
    /6 dispositivos comparten 2 sitios/,
  ],
  'three sensors': [{ stations: 3 }, 'too-few-sensors', /3 eligible stations of 4 required$/, /^faltan sensores/],
  'no positions': [
    { device: () => ({ position: null }) },
    'too-few-sensors',
    /6 devices have no position/,
    /6 dispositivos sin ubicación/,
  ],
  'sensors 100 km apart': [
    { radiusKm: 100 },
    'too-far-apart',
    /too far apart: .* within 40 km/,
    /separados: .* en 40 km/,
  ],
  'only peak values': [{ device: () => ({ metrics: metricsOf('pga') }) }, 'no-devices', /acc_x/, /acc_x/],
  'only simulated sensors': [
    { device: () => ({ status: 'Exercise' }) },
    'only-simulated',
    /only exercise or test devices/,
    /dispositivos de simulacro o de prueba/,
  ],
  'a deleted trigger': [{ trigger: null }, ...NO_TRIGGER],
  'a disabled trigger': [{ trigger: { enabled: false } }, ...NO_TRIGGER],
};

for (const [name, [network, code, english, spanish]] of Object.entries(CASES)) {
  test(`a quorum with ${name} has the finding ${code}, which gives the cause`, () => {
    const [finding = assert.fail('no finding'), ...others] = check(network);
    assert.deepEqual([finding.code, others], [code, []]);
    assert.match(describeFinding(finding).cause, english);
    assert.match(describeFinding(finding, 'es').cause, spanish);
  });
}
