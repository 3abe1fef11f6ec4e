import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { decodeJwt } from 'jose';
import type { Role } from '../../../control/actor.ts';
import { says } from '../../../testbed/browser/console-browser.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { openConsoleBrowser, press } from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';

const JOBS = '/admin/jobs/api/queues?activeQueue=people&status=latest&page=1&jobsPerPage=10';

let api: RunningApi;
let admin: string;
before(async () => {
  api = await openApi();
  admin = await api.signInAs({ handle: 'ana', role: 'admin' });
  const rule = thresholdRule({ id: 'shaking', limit: 9, clear_limit: 1 });
  const { status } = await api.ask('POST', '/v1/rules/backtests', { token: admin, body: { rule } });
  assert.equal(status, 202);
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

async function getCookie(token: string): Promise<string> {
  const { status, headers } = await api.ask('POST', '/v1/jobs/queues', { token });
  assert.equal(status, 204);
  const [cookie = ''] = headers.getSetCookie();
  assert.match(cookie, /; Max-Age=600; Path=\/admin\/jobs; HttpOnly; SameSite=Strict$/);
  const [pair = ''] = cookie.split(';');
  const { exp = 0, iat = 0 } = decodeJwt(pair.split('=')[1] ?? '');
  assert.equal(exp - iat, 600, 'whoever keeps it longer has nothing of it');
  return pair;
}

/** As a browser asks, but where it is sent on is told. */
async function open(path: string, headers: Readonly<Record<string, string>>, method = 'GET'): Promise<string> {
  const response = await fetch(`${api.url}${path}`, { method, headers, redirect: 'manual' });
  return response.headers.get('location') ?? `${response.status} ${await response.text()}`;
}

test('an admin sees how many jobs there are, and nothing of what they are about', async () => {
  const cookie = await getCookie(admin);
  assert.match(await open('/admin/jobs', { cookie }), /^200 [\s\S]*<title>Telltale/);
  const shown = await open(JOBS, { cookie });
  const { queues } = JSON.parse(shown.slice(4)) as {
    queues: { name: string; readOnlyMode: boolean; counts: { waiting: number }; jobs: { id: string }[] }[];
  };
  assert.deepEqual(
    queues.map(({ name, readOnlyMode, counts }) => [name, readOnlyMode, counts.waiting]),
    [
      ['people', true, 1],
      ['notifications', true, 0],
    ],
  );
  const [job] = queues[0]?.jobs ?? [];
  assert.ok(job !== undefined);
  const one = await open(`/admin/jobs/api/queues/people/${job.id}`, { cookie });
  assert.match(one, /^200 .*rule-backtest/);
  for (const text of [shown, one]) assert.doesNotMatch(text, /shaking|operator:|ana/);
  // Whoever reads changes nothing.
  const headers = { cookie, origin: api.url };
  assert.match(await open(`/admin/jobs/api/queues/people/${job.id}/clean`, headers, 'PUT'), /^404 /);
  assert.match(await open('/admin/jobs/api/queues/people/pause', headers, 'PUT'), /^404 /);
});

test('everybody else gets to the jobs page of the console, and no further', async () => {
  const cookie = await getCookie(admin);
  const isRefused = async (headers: Readonly<Record<string, string>>): Promise<void> => {
    for (const path of ['/admin/jobs', '/admin/jobs/', '/admin/jobs/queue/people', JOBS])
      assert.equal(await open(path, headers), '/settings/jobs', path);
  };
  const [name = '', token = ''] = cookie.split('=');
  const { headers } = await api.signInByLink('ana', 'browser');
  const refresh = headers.getSetCookie()[0]?.split(';')[0]?.split('=')[1] ?? '';
  for (const wrong of ['', 'x', `${token}x`, admin, refresh]) await isRefused({ cookie: `${name}=${wrong}` });
  await isRefused({});
  await isRefused({ authorization: `Bearer ${admin}` });
  // Nor does it open anything else.
  for (const sent of [{ token }, { headers: { cookie } }])
    assert.equal((await api.ask('GET', '/v1/me', sent)).status, 401);

  for (const [handle, role, zones] of [
    ['vera', 'viewer', null],
    ['oscar', 'operator', null],
    ['nora', 'admin', []],
  ] as [string, Role, string[] | null][]) {
    const asked = await api.ask('POST', '/v1/jobs/queues', { token: await api.signInAs({ handle, role, zones }) });
    assert.deepEqual([asked.status, asked.headers.getSetCookie()], [403, []], handle);
  }
});

test('who is disabled, no admin any longer or signed out is out at once, with a cookie too', async () => {
  const cookies = new Map<string, string>();
  for (const [handle, change] of [
    ['dora', { disabled: true }],
    ['rita', { role: 'viewer' }],
    ['sara', undefined],
  ] as const) {
    const token = await api.signInAs({ handle, role: 'admin' });
    const cookie = await getCookie(token);
    assert.match(await open('/admin/jobs', { cookie }), /^200 /);
    const { status } =
      change === undefined
        ? await api.ask('DELETE', '/v1/sessions/current', { token })
        : await api.ask('PATCH', `/v1/accounts/${handle}`, { token: admin, body: change });
    assert.ok(status < 300, `${handle}: ${status}`);
    cookies.set(handle, cookie);
  }
  for (const [handle, cookie] of cookies)
    await eventually(async () => assert.equal(await open('/admin/jobs', { cookie }), '/settings/jobs', handle));
});

test('in a browser the jobs page leads to the queues', async () => {
  await using browser = await openConsoleBrowser(api.url);
  const page = await browser.open(`/settings/jobs#welcome=${await api.createLink('ana')}`);
  await page.waitForSelector('header.top');
  await press(page, 'Queues');
  await says(page, 'notifications');
  await says(page, 'people');
  await page.goto(`${api.url}/admin/jobs/queue/people`);
  await says(page, 'rule-backtest');
  // There is no broadcaster.
  const faults = browser.faults.filter((fault) => !fault.includes('/ws/alerts'));
  assert.deepEqual(faults, []);
});
