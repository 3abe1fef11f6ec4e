import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Command } from 'commander';
import { createProgram } from '../../../cli/program.ts';
import { openApi, type AskedApi } from '../../support/asked-api.ts';

let api: AskedApi;
before(async () => {
  api = await openApi();
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

/** What does the same by command and by API. */
const SAME: Readonly<Record<string, readonly string[]>> = {
  'devices add': ['POST /v1/devices'],
  'devices describe': ['PATCH /v1/devices/{id}'],
  'devices disable': ['PATCH /v1/devices/{id}'],
  'devices enable': ['PATCH /v1/devices/{id}'],
  'devices maintenance': ['POST /v1/device-actions'],
  'devices replace': ['POST /v1/devices/{id}/replacements'],
  'devices retire': ['DELETE /v1/devices/{id}'],
  'devices erase': ['POST /v1/devices/{id}/erasure'],
  'devices calibrate': ['POST /v1/devices/{id}/calibrations'],
  'devices correct-unit': ['PUT /v1/devices/{id}/metrics/{metric}/unit'],
  'metrics set': ['PATCH /v1/devices/{id}/metrics/{metric}'],
  'metrics new-meter': [
    'POST /v1/devices/{id}/metrics/{metric}/restarts',
    'DELETE /v1/devices/{id}/metrics/{metric}/restarts',
  ],
  'voids add': ['POST /v1/devices/{id}/voids'],
  'voids undo': ['DELETE /v1/devices/{id}/voids/{void}'],
  'metrics delete': ['POST /v1/devices/{id}/voids'],
  'devices import': ['POST /v1/devices/imports'],
  'fleet import': ['POST /v1/devices/imports'],
  'limits set': ['PUT /v1/limits', 'PUT /v1/devices/{id}/limits'],
  'limits unset': ['DELETE /v1/rules/{id}'],
  'rules apply': ['POST /v1/rules', 'PUT /v1/rules/{id}', 'PATCH /v1/rules/{id}'],
  'rules delete': ['DELETE /v1/rules/{id}'],
  mute: ['POST /v1/rules/{id}/mutes'],
  unmute: ['DELETE /v1/rules/{id}/mutes'],
  'sites add': ['PUT /v1/sites/{id}'],
  'sites rename': ['PUT /v1/sites/{id}'],
  'zones import': ['POST /v1/zones/imports', 'PUT /v1/zones/{id}'],
  'zones delete': ['DELETE /v1/zones/{id}'],
  'keys add': ['POST /v1/devices/{id}/keys'],
  'keys rotate': ['POST /v1/devices/{id}/keys'],
  'keys revoke': ['DELETE /v1/devices/{id}/keys/{key}'],
  'api-keys rotate': ['POST /v1/devices/{id}/api-keys'],
  'api-keys revoke': ['DELETE /v1/api-keys/{id}'],
  'enrol-token': ['POST /v1/enrolment-tokens'],
  'alerts ack': ['PUT /v1/alerts/{id}/acknowledgement'],
  'alerts release': ['DELETE /v1/alerts/{id}/acknowledgement'],
  'alerts comment': ['POST /v1/alerts/{id}/comments'],
  'alerts explain': ['PUT /v1/alerts/{id}/cause'],
  'alerts cancel': ['POST /v1/alerts/{id}/cancellation'],
  'accounts add': ['POST /v1/accounts'],
  'accounts set': ['PATCH /v1/accounts/{handle}'],
  'accounts disable': ['PATCH /v1/accounts/{handle}'],
  'accounts enable': ['PATCH /v1/accounts/{handle}'],
  'accounts sign-out': ['DELETE /v1/accounts/{handle}/sessions'],
  'accounts link': ['POST /v1/accounts/{handle}/links', 'POST /v1/accounts/{handle}/invitation'],
  'accounts reset-password': ['POST /v1/accounts/{handle}/links'],
  'invitations add': ['POST /v1/invitations'],
  'invitations withdraw': ['DELETE /v1/invitations/{id}'],
  'machine-tokens add': ['POST /v1/tokens'],
  'machine-tokens revoke': ['DELETE /v1/tokens/{id}'],
};

/** What people change by both ways: the first word of its commands, and the first part of its routes. */
const COMMANDS =
  /^(devices|metrics|voids|fleet|keys|api-keys|enrol-token|limits|rules|mute|unmute|sites|zones|alerts|accounts|invitations|machine-tokens)\b/;
const ROUTES =
  /^(POST|PUT|PATCH|DELETE) \/v1\/(devices|device-actions|api-keys|enrolment-tokens|limits|rules|sites|zones|alerts|accounts|invitations|tokens)\b/;
const ONLY_READ = /^\S+ (list|history|show|tail|clocks|calibrations|export|test)$/;
/** People do it for themselves, or nothing is changed by it. */
const OTHERS = [
  'POST /v1/accounts/join',
  'POST /v1/accounts/join/preview',
  'POST /v1/alerts/{id}/export',
  'POST /v1/accounts/join/sso',
  'POST /v1/devices/{id}/limits/checks',
  'POST /v1/devices/{id}/replacements/checks',
  'POST /v1/devices/{id}/voids/checks',
  'POST /v1/limits/checks',
  'POST /v1/rules/checks',
  'POST /v1/rules/backtests',
];

function leavesOf(command: Command, path = ''): readonly string[] {
  if (command.commands.length === 0) return [path];
  return command.commands.flatMap((each) => leavesOf(each, `${path} ${each.name()}`.trim()));
}

test('whatever a command changes of them can be changed by the API, and the other way round', async () => {
  const commands = leavesOf(createProgram()).filter((path) => COMMANDS.test(path) && !ONLY_READ.test(path));
  assert.deepEqual([...commands].sort(), Object.keys(SAME).sort());
  const routes = (await api.routes())
    .map(({ name }) => name)
    .filter((name) => ROUTES.test(name) && !OTHERS.includes(name));
  assert.deepEqual([...routes].sort(), [...new Set(Object.values(SAME).flat())].sort());
});
