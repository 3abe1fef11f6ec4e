import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { RuleDryRunner } from '../../../../../control/alerting/backtest/dry-run-rules.ts';
import { toNumericReadings } from '../../../../../contracts/redis/pack-readings.ts';
import type { Evidence } from '../../../../../core/alerts/alert.ts';
import {
  histories,
  WITH_FIXED_FORMULA,
  WITH_FORMULAS,
  WITH_LIMITS,
  type HistoryEvent,
} from '../../../../support/series/histories.ts';
import { playAgainstOracle } from '../../../../support/series/play-history.ts';
import { ShardInMemory } from '../../../../support/series/shard-in-memory.ts';

/** TELLTALE_TEST_RUNS asks for more histories, and for longer ones. */
const ASKED_RUNS = process.env['TELLTALE_TEST_RUNS'];
const RUNS = Number(ASKED_RUNS ?? 2000);
const FORMULA_RUNS = Number(ASKED_RUNS ?? 400);
const LIMIT_RUNS = Number(ASKED_RUNS ?? 500);
const MAX_COMMANDS = ASKED_RUNS === undefined ? 11 : 24;

function play(events: readonly HistoryEvent[]): ShardInMemory {
  const shard = new ShardInMemory();
  for (const step of playAgainstOracle(events, shard)) assert.equal(step, undefined);
  return shard;
}

test('alerts follow the readings, whatever happens to rules, devices and processes', async () => {
  const reasons = new Set<string>();
  await fc.assert(
    fc.property(histories(MAX_COMMANDS), (events) => {
      for (const { end_reason: reason } of play(events).told) if (reason) reasons.add(reason);
    }),
    { numRuns: RUNS },
  );
  const expected = ['calibrated', 'limits_changed', 'maintenance', 'recovered', 'replaced', 'unwatched'];
  assert.deepEqual([...reasons].sort(), expected);
});

test('so do the alerts of formulas, whose inputs arrive together or apart, in either order, or stop', async () => {
  const reasons = new Set<string>();
  await fc.assert(
    fc.property(histories(MAX_COMMANDS, WITH_FORMULAS), (events) => {
      for (const { end_reason: reason, evidence } of play(events).told)
        if (reason && evidence.since_us !== undefined) reasons.add(evidence.formula ? `formula ${reason}` : reason);
    }),
    { numRuns: FORMULA_RUNS },
  );
  for (const reason of ['formula recovered', 'formula limits_changed', 'maintenance'])
    assert.ok(reasons.has(reason), reason);
});

test("a formula's alert from a backlog returns after maintenance, although its result has become unknown", () => {
  const limits = { metric: 'fridge', when: 'above', limit: 6, clearLimit: 6, durationS: 0, clearAfterS: 0 } as const;
  const a = { ...limits, formula: 'a - b + 4', maxAgeS: 120, needsTag: false, enabled: true, version: 1 } as const;
  const registry = { rules: { a }, hasTag: true, calibrations: [] };
  const sample = (metric: string, timeS: number, raw: number) => [{ metric, timeS, raw }];
  const { told } = play([
    { atS: 2, kind: 'change', registry, isKilled: false },
    { atS: 6, kind: 'ingest down' },
    { atS: 226, kind: 'ingest up' },
    {
      atS: 228,
      kind: 'messages',
      messages: [sample('freezer', 14, 3), sample('fridge', 18, 7), sample('fridge', 222, 3)],
    },
    { atS: 306, kind: 'change', registry: { ...registry, maintenance: { fromS: 306, untilS: 316 } }, isKilled: false },
    { atS: 396, kind: 'wait' },
  ]);
  assert.deepEqual(
    told.map(({ kind }) => kind),
    ['raised', 'cancelled', 'raised'],
  );
});

test('only the nearest limit alerts, through exemptions and moves between sites, and hands its alert over', async () => {
  const handovers = new Set<string>();
  const levelOf = (rule: string): string => rule.replace(/-.*/, '').replace(/north|south/, 'site');
  await fc.assert(
    fc.property(histories(MAX_COMMANDS, WITH_LIMITS), (events) => {
      for (const { rule, evidence } of play(events).told)
        if (evidence.replaced_by) handovers.add(`${levelOf(rule)} to ${levelOf(evidence.replaced_by)}`);
    }),
    { numRuns: LIMIT_RUNS },
  );
  for (const each of ['all to site', 'all to device', 'site to all', 'site to site', 'site to device', 'device to all'])
    assert.ok(handovers.has(each), each);
});

/** The alert log repeats these fields of a raise. */
const withoutStart = ({ since_us: _sinceUs, side: _side, ...evidence }: Evidence) => evidence;

test('a backtest of a formula finds the alerts of live detection, with the same evidence', async () => {
  let compared = 0;
  await fc.assert(
    fc.property(histories(MAX_COMMANDS, WITH_FIXED_FORMULA), (events) => {
      const shard = play(events);
      const backtest = new RuleDryRunner({ rules: shard.rules, devices: [shard.replayDevice], areas: new Map() });
      for (const pack of shard.log)
        backtest.receive({ device: pack.device, arrivedUs: pack.received_us, readings: toNumericReadings(pack) });
      backtest.skipTo(shard.nowUs);
      assert.deepEqual(
        backtest.transitions.map(({ kind, at, evidence }) => [kind, Date.parse(at) * 1000, evidence]),
        shard.told.map(({ kind, at_us: atUs, evidence }) => [
          kind,
          atUs,
          kind === 'raised' ? evidence : withoutStart(evidence),
        ]),
      );
      compared += shard.told.length;
    }),
    { numRuns: FORMULA_RUNS / 4 },
  );
  assert.ok(compared > 0);
});
