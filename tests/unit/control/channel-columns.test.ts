import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromChannelColumns, toChannelColumns } from '../../../control/notifications/channels/configuration.ts';
import { channelOf } from '../../support/channels/senders.ts';

for (const input of [
  { kind: 'mqtt', url: 'mqtt://broker.example.org', user: 'town', password: 'hunter2' },
  { kind: 'webhook', preset: 'shelly', url: 'http://admin:hunter2@relay.example.org' },
]) {
  test(`a ${input.preset ?? input.kind} channel is read, also inside the placeholder webhook of earlier releases`, () => {
    const { configuration } = channelOf(input);
    const columns = toChannelColumns(configuration);
    assert.doesNotMatch(JSON.stringify(columns.settings), /hunter2/);
    assert.deepEqual(Object.keys(columns.settings), ['added']);
    assert.deepEqual(fromChannelColumns(columns), configuration);
    const settings = { preset: 'standard', ...columns.settings };
    const secrets = { url: 'https://needs-a-newer-release.invalid/', token: null, secrets: [], ...columns.secrets };
    assert.deepEqual(fromChannelColumns({ ...columns, settings, secrets }), configuration);
  });
}
