import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sendFailure } from '../../../../platform/sending/sent.ts';
import { RelayOutput } from '../../../../services/notifier/sirens/relay-output.ts';
import { SirenDriver } from '../../../../services/notifier/sirens/siren-driver.ts';
import { SirenLog } from '../../../../services/notifier/sirens/siren-log.ts';

test('a relay that refuses its stop has none in the report, also after its timer has run out', async () => {
  const names: string[] = [];
  const record = (_id: string, name: string) => void names.push(name);
  let [isAnswering, aheadMs] = [true, 0];
  const answer = () =>
    Promise.resolve(isAnswering ? { ok: true as const } : { ...sendFailure('500', 'channel'), isAtConnect: true });
  const output = new RelayOutput({ switch: answer, check: answer }, () => Date.now() + aheadMs);
  const demandOf = (...alerts: object[]) => ({ channel: {}, routes: [{ id: 'r', name: 'R', alerts }] }) as never;
  const quake = { id: 'a', status: 'Actual', isEarthquake: true, endsMs: Date.now() + 600_000, rank: [1] };
  const driver = new SirenDriver(demandOf(quake), output, new SirenLog('s', { set: record, setOnce: record }));
  await driver.flush();
  isAnswering = false;
  await output.apply([], true);
  aheadMs = 120_000;
  driver.update(demandOf());
  await driver.check();
  assert.deepEqual(names, ['siren-due|s', 'siren-on|s']);
  isAnswering = true;
  await driver.flush();
  assert.equal(names.at(-1), 'siren-off|s');
});
