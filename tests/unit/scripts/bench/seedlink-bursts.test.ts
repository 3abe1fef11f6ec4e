import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Calibration } from '../../../../measure/bench/calibration.ts';
import { checkDrain, findBursts, isBehindBurst, type Arrival } from '../../../../measure/stress/seedlink/bursts.ts';

const HELD: Arrival = { samples: 80_000, sentMs: 1000, loggedMs: 1500, isHeldBack: true, isLate: false };

test('a record is behind a burst only until the last held-back sample that can vote is logged', () => {
  const live = [999, 1000, 1499, 1500].map((sentMs) => ({ ...HELD, sentMs, loggedMs: 9000, isHeldBack: false }));
  const bursts = findBursts([HELD, { ...HELD, loggedMs: 1100 }, { ...HELD, loggedMs: 9000, isLate: true }, ...live]);
  assert.deepEqual(
    live.map((arrival) => isBehindBurst(arrival, bursts)),
    [false, true, true, false],
  );
});

test('a burst fails if it drains too slowly for its size and the machine', () => {
  const fails = (changes: Partial<Arrival>, signatureUs = 82): boolean =>
    findBursts([{ ...HELD, ...changes }]).some((burst) => checkDrain(burst, new Calibration(signatureUs)).length > 0);
  assert.equal(fails({ loggedMs: 7000 }), false);
  assert.equal(fails({ loggedMs: 7000, samples: 1000 }), true);
  assert.equal(fails({ loggedMs: 7500 }), true);
  assert.equal(fails({ loggedMs: 7500 }, 164), false);
  assert.equal(fails({ loggedMs: 19_000, isLate: true }), false);
  assert.equal(fails({ loggedMs: 19_500, isLate: true }), true);
});

test('a burst is not charged for the time that an earlier one still takes', () => {
  const bursts = findBursts([{ ...HELD, sentMs: 1200 }, HELD, { ...HELD, sentMs: 2000, loggedMs: 2100 }]);
  assert.deepEqual(
    bursts.map(({ queuedMs }) => queuedMs),
    [0, 300, 0],
  );
});
