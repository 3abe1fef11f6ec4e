import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  serialisePresence,
  presenceHashField,
  PresenceHashParser,
  ruleOfPresenceField,
} from '../../../../contracts/redis/presence.ts';

const ONCE = {
  device: 'dev|1',
  site: 'school',
  owner: null,
  position: { lat: 47.5, lon: 19.25 },
  untilUs: 1_795_252_273_000_000,
  atUs: 1_795_252_273_000_001,
};

test('who was heard is read as it was written, with its period once there is one', () => {
  const field = presenceHashField('shaking', 'dev|1');
  assert.equal(field, 'shaking|dev|1');
  assert.equal(ruleOfPresenceField(field), 'shaking');
  assert.equal(serialisePresence(ONCE), '["school",null,47.5,19.25,1795252273000000,1795252273000001,null]');
  for (const heard of [ONCE, { ...ONCE, periodUs: 1_000_000 }]) {
    const read = new PresenceHashParser().read({ [field]: serialisePresence(heard) });
    assert.deepEqual(read, { heard: new Map([[field, heard]]), unreadable: [] });
  }
});

test('a record that has not changed is the same object again; one that is damaged is named, and the others are read', () => {
  const reader = new PresenceHashParser();
  const json = serialisePresence(ONCE);
  const first = reader.read({ 'r|a': json, 'r|b': json }).heard;
  const second = reader.read({ 'r|a': json, 'r|b': serialisePresence({ ...ONCE, untilUs: 5 }), 'r|c': '[' });
  assert.equal(second.heard.get('r|a'), first.get('r|a'));
  assert.equal(second.heard.get('r|b')?.untilUs, 5);
  assert.deepEqual(second.unreadable, ['r|c']);
});
