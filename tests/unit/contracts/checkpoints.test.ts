import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serialiseDetectionCheckpoint, parseDetectionCheckpoint } from '../../../contracts/redis/detect-checkpoint.ts';
import { serialiseQuorumStates, parseQuorumCheckpoint } from '../../../contracts/redis/quorum-checkpoint.ts';
import { severityOfEarthquake } from '../../../core/detection/quorum/earthquake/detected-earthquake.ts';
import { damageEach } from '../../support/damaged-records.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { shippedRules } from '../../support/shipped-rules.ts';
import { withUnknownFields } from '../../support/unknown-fields.ts';

const US = 1_795_252_273_000_000;
const metrics = { level: { newestUs: US, beyondSinceUs: US - 1, withinSinceUs: US - 2, alarmed: true } };
const told = {
  held: true,
  levels: [{ raised: true, metrics }],
  raises: [US - 3],
  toldUs: US - 4,
  toldSeverity: 'Extreme',
};
const holding = {
  raised: true,
  metrics,
  ...told,
  waiting: [{ metric: 'level', timeUs: US, value: 4.5, position: { lat: 47.5, lon: 19.25 } }],
  watermarkUs: US - 5.5,
  arrivedUs: US + 1,
};

/** A state of each kind with all that it can have, and what may be missing. */
const STATES: readonly (readonly [object, readonly string[]])[] = [
  [{ kind: 'threshold', ...holding }, ['kind']],
  [{ kind: 'geofence', ...holding }, []],
  [{ kind: 'absence', raised: true, ...told, heardUs: US, last: { metric: 'level', timeUs: US, value: 4.5 } }, []],
  [{ kind: 'rate', ...holding, samples: { level: [[US, 4.5]] } }, []],
  [
    {
      kind: 'deviation',
      ...holding,
      gathered: { timeUs: US, values: { x: 0.5 } },
      inputs: { x: { value: 0.5, doubted: true, passed: [0.5, 0.25, 0.125] } },
      baseline: { measure: 'sta_lta', sinceUs: US, atUs: US, settled: true, level: 0.5, spread: 0.25 },
      burst: { onsetUs: US, peak: 0.5, reported: 0.25 },
    },
    [],
  ],
];
const MAY_BE_MISSING = [
  ...['level', 'x', 'beyondSinceUs', 'withinSinceUs', 'alarmed', 'held', 'levels', 'raises', 'toldUs', 'toldSeverity'],
  ...['waiting', 'watermarkUs', 'arrivedUs', 'position', 'heardUs', 'last', 'gathered', 'doubted', 'passed'],
  ...['settled', 'reported', 'baseline', 'burst'],
];

const readState = (state: unknown) => parseDetectionCheckpoint({ 'state:flood|gauge|1': JSON.stringify(state) });

for (const [state, optional] of STATES) {
  const kind = 'kind' in state ? String(state.kind) : '';
  test(`the state of a rule of ${kind} is read as it was written, and is named when it is damaged`, () => {
    const { states, unreadable } = readState(state);
    assert.deepEqual(Object.fromEntries(states), { 'flood|gauge|1': state });
    assert.deepEqual(unreadable, []);
    const clocks = new Map([['gauge:1', { key: 'print', nonce: 7, createdUs: US }]]);
    const checkpoint = { position: '7-1', states, clocks };
    assert.deepEqual(parseDetectionCheckpoint(serialiseDetectionCheckpoint(checkpoint)), {
      ...checkpoint,
      unreadable: [],
    });
    for (const { what, record } of damageEach(state, [...MAY_BE_MISSING, ...optional])) {
      if (what === 'kind: left out') continue;
      assert.deepEqual(readState(record).unreadable, ['flood|gauge|1'], what);
    }
  });
}

test('a state without a kind is of a threshold; one of a kind that a later release has is left alone', () => {
  assert.deepEqual(
    [...readState({ raised: false, metrics: {} }).states.values()],
    [{ kind: 'threshold', raised: false, metrics: {} }],
  );
  for (const kind of ['drift', 'constructor']) {
    const { position, states, unreadable } = readState({ kind });
    assert.deepEqual([position, states.size, unreadable], ['0', 0, []]);
  }
});

const TRIGGER = {
  id: '1-0',
  rule: 'shaking',
  device: 'dev-1',
  site: 'school',
  owner: null,
  position: { lat: 47.5, lon: 19.25 },
  zones: ['hill'],
  status: 'Test',
  metric: 'acceleration',
  onsetUs: US,
  peak: 0.5,
};
const QUORUM = {
  open: [TRIGGER],
  events: [
    {
      subject: '1-0',
      members: [TRIGGER],
      origin: { position: { lat: 47.5, lon: 19.25 }, timeUs: US, depthM: 10_000.5, errorM: 1234.5 },
      locatedFrom: 4,
      raisedUs: US,
      shookUs: US,
      told: { severity: 'Severe', voters: 4, position: { lat: 47.5, lon: 19.25 } },
    },
  ],
  falseTriggers: { 'dev-2': [US] },
};

const QUORUM_IN_MEMORY = {
  ...QUORUM,
  events: QUORUM.events.map(({ told, ...event }) => ({ ...event, lastPublished: told })),
};

test('what a quorum knows is read as it was written, and is named when it is damaged; the others go on', () => {
  const hash = { position: '9-0', 'state:quake': JSON.stringify(QUORUM), other: 'x' };
  const checkpoint = parseQuorumCheckpoint(hash);
  assert.deepEqual(checkpoint, {
    position: '9-0',
    states: new Map([['quake', QUORUM_IN_MEMORY]]),
    unreadable: [],
  });
  assert.deepEqual(serialiseQuorumStates(checkpoint.states), { 'state:quake': JSON.stringify(QUORUM) });
  assert.equal(parseQuorumCheckpoint({}).position, '0');
  for (const { what, record } of damageEach(QUORUM, ['status', 'origin', 'dev-2'])) {
    const damaged = parseQuorumCheckpoint({ 'state:bad': JSON.stringify(record), 'state:quake': hash['state:quake'] });
    assert.deepEqual([damaged.unreadable, [...damaged.states.keys()]], [['bad'], ['quake']], what);
  }
  const noMembers = { ...QUORUM, events: [{ ...QUORUM.events[0], members: [] }] };
  assert.deepEqual(parseQuorumCheckpoint({ 'state:bad': JSON.stringify(noMembers) }).unreadable, ['bad']);
});

test('a restored earthquake keeps its severity, whatever the peak of its rings', () => {
  const [event = assert.fail()] = QUORUM.events;
  const severityOf = (severity: string, severityIntensity?: number) => {
    const shaking = shakingOfMagnitude(TRIGGER.position, 5);
    const events = [{ ...event, shaking, severityIntensity, told: { ...event.told, severity } }];
    const { states } = parseQuorumCheckpoint({ 'state:quake': JSON.stringify({ ...QUORUM, events }) });
    return severityOfEarthquake(shippedRules().quorum, states.get('quake')?.events[0] ?? assert.fail());
  };
  assert.deepEqual(
    [severityOf('Moderate', 4.1), severityOf('Moderate'), severityOf('Severe'), severityOf('Moderate', 6.2)],
    ['Moderate', 'Moderate', 'Severe', 'Severe'],
  );
});

test('a renewal is restored with its time, even if an earlier release has dropped its flag', () => {
  const { states } = parseQuorumCheckpoint({ 'state:quake': JSON.stringify(QUORUM) });
  const state = states.get('quake') ?? assert.fail();
  const { origin: _, ...unlocated } = state.events[0] ?? assert.fail();
  const ordinary = { ...unlocated, strongMotionStatus: 'Actual' } as const;
  const events = [ordinary, { ...ordinary, isRenewal: true } as const];
  const stored = serialiseQuorumStates(new Map([['quake', { ...state, events }]]))['state:quake'] ?? '';
  const rewritten = stored.replace('renewedUs', 'unknown');
  for (const json of [stored, rewritten, rewritten.replace('isRenewal', 'dropped')])
    assert.deepEqual(parseQuorumCheckpoint({ 'state:quake': json }).states.get('quake')?.events, events);
});

test('a renewal that is stored without the hour keeps its time, and is stored with the hour again', () => {
  const renewal = { ...QUORUM.events[0], isRenewal: true, raisedUs: US, renewedUs: US };
  const { states } = parseQuorumCheckpoint({ 'state:quake': JSON.stringify({ ...QUORUM, events: [renewal] }) });
  const restored = states.get('quake')?.events[0];
  assert.deepEqual([restored?.isRenewal, restored?.raisedUs], [true, US]);
  const stored = serialiseQuorumStates(states)['state:quake'] ?? '';
  assert.match(stored, new RegExp(`"raisedUs":${US - 3600e6},.*"renewedUs":${US}`));
  // As release 0.7.0 stores it again.
  const rewritten = parseQuorumCheckpoint({ 'state:quake': stored.replace('renewedUs', 'unknown') });
  assert.deepEqual(rewritten.states, states);
});

test('a restored aftershock still knows that it began in a coda', () => {
  const source = { x: 0, y: 0, depthM: 0, timeS: 0, magnitude: 5, east: 0, north: 1, aheadM: 0, behindM: 0 };
  const mainshock = { position: TRIGGER.position, timeUs: 0, isInCoda: true };
  const posterior = { centre: TRIGGER.position, timeUs: US, gain: 1, points: [], sources: [source], mainshock };
  const state = { ...QUORUM, events: [{ ...QUORUM.events[0], posterior }] };
  const { states } = parseQuorumCheckpoint({ 'state:quake': JSON.stringify(state) });
  assert.deepEqual(states.get('quake')?.events[0]?.posterior, posterior);
});

test('the votes that 0.3.0 kept apart are members of their event, each station once', () => {
  const other = { ...TRIGGER, device: 'dev-3' };
  const state = { ...QUORUM, events: [{ ...QUORUM.events[0], pendingMembers: [TRIGGER, other] }] };
  const { states } = parseQuorumCheckpoint({ 'state:quake': JSON.stringify(state) });
  assert.deepEqual(states.get('quake')?.events[0]?.members, [TRIGGER, other]);
});

test('a kept trigger without a status is actual, and one of a change stays one', () => {
  const state = { ...QUORUM, open: [{ ...TRIGGER, status: undefined, isChange: true }] };
  const { states } = parseQuorumCheckpoint({ 'state:quake': JSON.stringify(state) });
  assert.deepEqual(states.get('quake')?.open, [{ ...TRIGGER, status: 'Actual', isChange: true }]);
});

test('the clock of a device is found where it has been stored', () => {
  const { clocks } = parseDetectionCheckpoint({ 'clock:gauge-1': `["print",7,${US}]` });
  assert.deepEqual(clocks, new Map([['gauge-1', { key: 'print', nonce: 7, createdUs: US }]]));
});

test('unknown fields in a checkpoint are ignored at every level', () => {
  for (const [state] of STATES) {
    assert.deepEqual(readState(withUnknownFields(state, ['metrics', 'samples', 'values', 'inputs'])), readState(state));
  }
  const { clocks } = parseDetectionCheckpoint({ 'clock:gauge-1': `["print",7,${US},9]`, 'later:gauge-1': '{}' });
  assert.equal(clocks?.get('gauge-1')?.nonce, 7);
  const { states } = parseQuorumCheckpoint({
    'state:quake': JSON.stringify(withUnknownFields(QUORUM, ['falseTriggers'])),
  });
  assert.deepEqual(states.get('quake'), QUORUM_IN_MEMORY);
});
