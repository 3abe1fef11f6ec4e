import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { toApiExcursion } from '../../../../control/alerting/excursions/excursion.ts';
import { DetectionReplay } from '../../../../core/detection/engine/detection-replay.ts';
import type { RuleTransition } from '../../../../core/detection/state/reading-evaluation.ts';
import { deviceRuleSchema } from '../../../../core/detection/rules/rule.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { openVirtualGateway } from '../../../support/virtual-gateway.ts';

/** All times are seconds since the start of a scenario. Sensors and the link change only at multiples of this. */
const STEP_S = 10;
/** From the evidence, or the reconnection, to the alert: the grace period of timers and two ticks. */
const MAX_DELAY_S = 3;

/** Each device has the name of its metric. The door reports only changes, the thermometer every step. */
const DEVICES = ['door', 'temperature'] as const;
type Device = (typeof DEVICES)[number];
const LIMITS = { door: 0.5, temperature: 8 };

const ruleOf = (metric: Device, durationS: number, limit = LIMITS[metric]) =>
  deviceRuleSchema.parse({
    kind: 'threshold',
    id: metric,
    version: 1,
    headline: metric,
    scope: { metrics: [metric] },
    severity: 'Moderate',
    when: 'above',
    limit,
    clear_limit: limit,
    duration_s: durationS,
  });

interface Period {
  readonly fromS: number;
  readonly toS: number;
}

/** Up to three disjoint periods, on both sides of the rule's duration and of the age at which readings are late. */
const periods = (maxSteps: number) =>
  fc
    .array(fc.tuple(fc.integer({ min: 1, max: 8 }), fc.integer({ min: 1, max: maxSteps })), {
      minLength: 1,
      maxLength: 3,
    })
    .map((steps): Period[] => {
      let toS = 0;
      return steps.map(([before, length]) => ({ fromS: (toS += before * STEP_S), toS: (toS += length * STEP_S) }));
    });
const scenarios = fc.record({
  durationS: fc.constantFrom(35, 0, 75),
  door: periods(12),
  temperature: periods(12),
  outages: periods(30),
  /** The gateway restarts at this step, if the link is down then. */
  restartStep: fc.integer({ min: 1, max: 40 }),
  /** The outage exceeds the gateway's memory, so older readings come from disk. */
  overflows: fc.boolean(),
});
type Scenario = typeof scenarios extends fc.Arbitrary<infer Value> ? Value : never;

const periodAt = (all: readonly Period[], atS: number) => all.find(({ fromS, toS }) => fromS <= atS && atS < toS);
const temperatureAt = ({ temperature }: Scenario, atS: number): number =>
  periodAt(temperature, atS) === undefined ? 4 : 9 + ((atS * 7) % 11);

interface ObservedAlert {
  readonly device: string;
  readonly isPast: boolean;
  readonly raised: RuleTransition;
  readonly raisedAtS: number;
  cleared?: RuleTransition;
  clearedAtS?: number;
}

async function simulate(scenario: Scenario) {
  const directory = await mkdtemp(join(tmpdir(), 'telltale-outage-'));
  using clock = new ManualClock('Date.now', 'performance.now', 'setTimeout');
  const startMs = Date.now();
  const nowS = () => (Date.now() - startMs) / 1000;
  const replay = new DetectionReplay(
    DEVICES.map((device) => ruleOf(device, scenario.durationS)),
    DEVICES.map((device) => ({
      device,
      tags: [],
      zones: [],
      site: null,
      owner: null,
      position: undefined,
      status: 'Actual',
    })),
  );
  const alerts: ObservedAlert[] = [];
  const observe = (transitions: ReturnType<DetectionReplay['advanceTo']>): void => {
    for (const each of transitions) {
      assert.ok(each.of === 'device');
      const { device, transition } = each;
      const active = alerts.find((alert) => alert.device === device && alert.cleared === undefined);
      assert.equal(transition.kind, active === undefined ? 'raised' : 'cleared');
      if (active === undefined) alerts.push({ device, isPast: false, raised: transition, raisedAtS: nowS() });
      else Object.assign(active, { cleared: transition, clearedAtS: nowS() });
    }
    for (const { device, raised, cleared } of replay.takePastAlerts())
      alerts.push({ device, isPast: true, raised, cleared, raisedAtS: nowS(), clearedAtS: nowS() });
  };
  const open = () =>
    openVirtualGateway({
      directory,
      ...(scenario.overflows && { orderedLimits: { records: 8, readings: 8, retainedPerDevice: 8 } }),
      onPack: (pack) => observe(replay.receive(pack)),
    });
  let gateway = await open();
  const endS = Math.max(...[scenario.door, scenario.temperature, scenario.outages].flat().map(({ toS }) => toS));
  try {
    for (let atS = 0; atS <= endS + 300; atS += 1) {
      const isUp = periodAt(scenario.outages, atS) === undefined;
      if (!isUp && atS === scenario.restartStep * STEP_S) {
        await gateway.close();
        gateway = await open();
      }
      const submit = (device: Device, v: number | boolean) =>
        gateway.forwarder.submit({ device, series: [{ n: device, u: null, t: Date.now() * 1000, v }] });
      const isOpen = periodAt(scenario.door, atS) !== undefined;
      if (atS === 0 || isOpen !== (periodAt(scenario.door, atS - 1) !== undefined)) submit('door', isOpen);
      if (atS % STEP_S === 0 && atS <= endS + 2 * STEP_S) submit('temperature', temperatureAt(scenario, atS));
      if ((atS + 1) % STEP_S < 3 && atS <= endS + 3 * STEP_S) await gateway.tick(isUp);
      observe(replay.advanceTo(Date.now() * 1000));
      clock.advance(1000);
    }
  } finally {
    await gateway.close();
    await rm(directory, { recursive: true });
  }
  return { alerts, startMs };
}

/** What messages, the console and the report state even without stored readings. */
function describe({ device, isPast, raised, cleared }: ObservedAlert, durationS: number, startMs: number) {
  assert.ok(cleared !== undefined, `an alert of ${device} was never resolved`);
  const excursion = toApiExcursion(
    {
      version: 2,
      state: 'cleared',
      past: isPast,
      subject: device,
      excursion: null,
      rule_id: device,
      rule_kind: 'threshold',
      rule: ruleOf(device as Device, durationS),
      began_ms: raised.atUs / 1000,
      ended_ms: cleared.atUs / 1000,
      raise_evidence: raised.evidence,
      evidence: cleared.evidence,
    },
    {},
  );
  const toS = (iso?: string | null) => (Date.parse(iso ?? '') - startMs) / 1000;
  return { fromS: toS(excursion?.started_at), toS: toS(excursion?.ended_at), peak: excursion?.peak?.value };
}

test('across any outages, each excursion raises one timely alert with its true start, end and peak', async () => {
  const property = fc.property(scenarios, async (scenario) => {
    const { alerts, startMs } = await simulate(scenario);
    const { durationS } = scenario;
    const knownAtS = (atS: number): number => periodAt(scenario.outages, atS)?.toS ?? atS;
    for (const device of DEVICES) {
      const observed = alerts
        .filter((alert) => alert.device === device)
        .map((alert) => ({ ...alert, ...describe(alert, durationS, startMs) }))
        .sort((a, b) => a.fromS - b.fromS);
      // A brief excursion raises an alert only if an outage hides its end until the duration has elapsed.
      const expected = scenario[device].filter(
        ({ fromS, toS }) =>
          toS - fromS > durationS ||
          knownAtS(toS) - knownAtS(fromS) > durationS ||
          (knownAtS(toS) - fromS > durationS && knownAtS(fromS) < toS),
      );
      const timesOf = (all: readonly Period[]) => all.map(({ fromS, toS }) => `${device} ${fromS}-${toS}`);
      assert.deepEqual(timesOf(observed), timesOf(expected));
      for (const { fromS, toS, peak, isPast, raisedAtS, clearedAtS = Infinity } of observed) {
        const dueS = Math.max(knownAtS(fromS), Math.min(toS, fromS + durationS));
        const raiseDueS = Math.max(knownAtS(dueS), fromS + durationS);
        assert.ok(raisedAtS <= raiseDueS + MAX_DELAY_S, `${device} from ${fromS} was raised at ${raisedAtS}`);
        assert.ok(clearedAtS <= knownAtS(toS) + MAX_DELAY_S, `${device} until ${toS} was resolved at ${clearedAtS}`);
        // Other peaks come from stored readings.
        if (device === 'door' || (peak === undefined && !(isPast && durationS === 0))) continue;
        const values = Array.from({ length: (toS - fromS) / STEP_S }, (_, n) =>
          temperatureAt(scenario, fromS + n * STEP_S),
        );
        assert.equal(peak, Math.max(...values));
      }
    }
  });
  await fc.assert(property, { numRuns: 40 });
});
