import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { detectionTimeS, type EligibleStation } from '../../../../core/detection/quorum/detection-time.ts';
import { quorumRuleSchema } from '../../../../core/detection/rules/rule.ts';
import { planBatch, type BatchRequest, type LiveQuorum } from '../../../../core/rollouts/plan-batch.ts';

const ruleOf = (changes: object) =>
  quorumRuleSchema.parse({
    kind: 'quorum',
    id: 'quake',
    version: 1,
    headline: 'Earthquake',
    severity: 'Severe',
    triggers: ['shaking'],
    k: 3,
    within_m: 40_000,
    window_s: 2,
    ...changes,
  });
const station = (index: number, lat: number, lon: number, owner: string | null = null): EligibleStation => {
  return { device: `s${index}`, site: null, owner, position: { lat, lon } };
};
const idsOf = (stations: readonly EligibleStation[]) => stations.map(({ device }) => device);
/** A grid with seven columns, a kilometre apart. */
const town = (count: number) =>
  Array.from({ length: count }, (_, index) => station(index, Math.floor(index / 7) / 111, (index % 7) / 111));

function plan(stations: readonly EligibleStation[], rule: object, request: Partial<BatchRequest> = {}) {
  const ready = idsOf(stations);
  const usual = { ready, busy: new Set<string>(), isProven: true, batchSize: 1000, allowQuorumGap: false };
  return planBatch({ ...usual, ...request }, [{ rule: ruleOf(rule), stations, voting: new Set(ready) }]);
}

const networks = fc
  .record({
    stations: fc.array(
      fc.record({
        lat: fc.integer({ min: 0, max: 100 }),
        lon: fc.integer({ min: 0, max: 100 }),
        owner: fc.option(fc.constantFrom('a', 'b', 'c'), { freq: 2 }),
        state: fc.constantFrom('voting', 'voting', 'voting', 'voting', 'voting', 'faulty', 'busy'),
      }),
      { minLength: 1, maxLength: 30, size: 'max' },
    ),
    rules: fc.array(
      fc.record({
        k: fc.integer({ min: 2, max: 5 }),
        within_m: fc.constantFrom(20_000, 50_000, 200_000),
        fraction: fc.constantFrom(0, 0.4, 0.7, 1),
        adaptive: fc.boolean(),
      }),
      { minLength: 1, maxLength: 2 },
    ),
    batchSize: fc.integer({ min: 1, max: 30 }),
    isProven: fc.boolean(),
  })
  .map(({ stations: drawn, rules, ...request }) => {
    const stations = drawn.map(({ lat, lon, owner }, index) => station(index, lat / 100, lon / 100, owner));
    const inState = (...states: string[]) => idsOf(stations.filter((_, at) => states.includes(drawn[at]?.state ?? '')));
    // A busy station may still look healthy, as it does while it downloads.
    const voting = new Set(inState('voting', 'busy'));
    const quorums = rules.map((rule): LiveQuorum => ({ rule: ruleOf(rule), stations, voting }));
    const busy = new Set(inState('busy'));
    return { quorums, request: { ...request, ready: inState('voting', 'faulty'), busy, allowQuorumGap: false } };
  });

test('no batch takes the last vote from the place of any station, under any rule', async () => {
  let largest = 0;
  await fc.assert(
    fc.property(networks, ({ quorums, request }) => {
      const batch = planBatch(request, quorums);
      largest = Math.max(largest, batch.length);
      assert.ok(batch.length <= (request.isProven ? request.batchSize : 1));
      assert.ok(batch.every((device) => request.ready.includes(device)));
      for (const { rule, stations, voting } of quorums) {
        const before = stations.filter(({ device }) => voting.has(device) && !request.busy.has(device));
        const after = before.filter(({ device }) => !batch.includes(device));
        for (const { position } of stations) {
          if (detectionTimeS(rule, position, before) !== undefined)
            assert.notEqual(detectionTimeS(rule, position, after), undefined);
        }
      }
    }),
    { numRuns: 300 },
  );
  assert.ok(largest >= 5);
});

test('with the override, a rollout always progresses, and adds one station only when no other is out', async () => {
  await fc.assert(
    fc.property(networks, ({ quorums, request }) => {
      const safe = planBatch(request, quorums);
      const forced = planBatch({ ...request, allowQuorumGap: true }, quorums);
      if (safe.length > 0 || request.busy.size > 0) assert.deepEqual(forced, safe);
      else assert.equal(forced.length, Math.min(1, request.ready.length));
    }),
    { numRuns: 100 },
  );
});

test('a network gives exactly its spare stations, less those that other rollouts have taken', () => {
  assert.deepEqual(
    [3, 4, 5, 8].map((count) => plan(town(count), {}).length),
    [0, 1, 2, 5],
  );
  assert.equal(plan(town(5), {}, { busy: new Set(['s4']) }).length, 1);
});

test('stations that can never reach a quorum do not hold a rollout up', () => {
  assert.deepEqual(plan([...town(3), station(9, 5, 5)], {}), ['s9']);
});

test('a quorum that only an epicentre between the stations reaches is protected', () => {
  const corners = [station(0, 0, 0), station(1, 0, 0.5), station(2, 0.4, 0.25)];
  assert.deepEqual(plan(corners, { wave: { fast_m_s: 6000, slow_m_s: 3500, depths_m: [5000] } }), []);
});

test("stations that are warming up stay below the share that a rule's fraction tolerates", () => {
  const { length } = plan(town(49), { fraction: 0.4, adaptive: true });
  assert.ok(length >= 7 && length <= 0.3 * 49, String(length));
});
