/** Checks that an upgraded installation shows what the release had. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fetchActiveAlerts } from '../../../clients/js/src/read-active.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { Authenticator } from '../../../testbed/protocol/authenticator.ts';
import type { Release } from '../../../testbed/releases/releases.ts';
import { countRows, loadAlerts, readAnswer, type StoredAlert } from '../../../testbed/stored/facts.ts';
import type { ReceivedRequest } from '../../../testbed/stored/outside-world.ts';
import { succeeds } from '../backups.ts';
import { runTelltale } from '../command-line.ts';
import { compareJson } from '../compat/compare-json.ts';
import { auditData } from '../data-audit.ts';
import { eventually } from '../eventually.ts';
import { assertRollupsAgree } from '../rollups.ts';
import type { Upgraded } from './upgraded.ts';

/** Runs a command in this process, where the clock is the real one. */
export const telltale = ({ settings }: Upgraded, args: readonly string[], more = {}): Promise<string> =>
  succeeds(runTelltale(args, { ...settings, ...more }));

/** Exactly the acknowledged readings are stored, with those that waited in the log. */
export async function assertReadings({ database, facts }: Upgraded): Promise<void> {
  const expected = facts.readings.map((reading) => JSON.stringify(reading)).sort();
  const text = `SELECT device_id, name, unit, (extract(epoch FROM time) * 1e6)::float8,
      coalesce(to_json(value), to_json(value_string), to_json(value_bool))
    FROM all_readings JOIN metrics USING (device_id, metric_id) WHERE device_id = ANY($1)`;
  await auditData(async () => {
    await eventually(async () => {
      const { rows } = await database.query({ text, values: [Object.keys(facts.sensors)], rowMode: 'array' });
      assert.deepEqual(rows.map((row) => JSON.stringify(row)).sort(), expected);
    });
    await assertRollupsAgree(database, 'all_minutes');
  });
}

/** No table has fewer rows, except these. */
export async function assertRowCounts({ database, facts }: Upgraded, except: readonly string[] = []): Promise<void> {
  const now = await countRows(database);
  const shrunk = Object.entries(facts.rows)
    .filter(([table, count]) => !except.includes(table) && (now[table] ?? 0) < count)
    .map(([table, count]) => `${table} had ${count} rows, and has ${now[table]}`);
  await auditData(() => assert.deepEqual(shrunk, []));
}

/** The differences that are no loss, by their place in the answers. */
const EXPECTED_CHANGES: readonly RegExp[] = [
  // These follow the clock.
  /\.(generated_at|per_s|availability|behind_ms|late_by_s|detecting_share|checked_at):/,
  /^\/(devices|gateways)\/[\w-]+\.(state|last_seen_at):/,
  // Its readings waited in the log.
  /^\/devices\/waiting\.(heard_at|metrics|rules):/,
  // The catalogue and the siren are down, and are tried again.
  /^\/channels\.items\.siren\.(fail\w+|last|recent)\b/,
  /^\/track-record\.problem:/,
  // This is the polygon as it was given, and the API answers with a MultiPolygon. The boat's return checks the area.
  /^\/zones\/harbour\.area\./,
];

/** What release notes have announced, by the release whose data it concerns. */
const ANNOUNCED_CHANGES: Partial<Record<Release, RegExp>> = {
  // Release 0.5.0 has changed how long a reading counts. The review remains, and says that these figures have changed.
  '0.4.0': /^\/readings\/report.*\.(mean|mkt|out_of_range\w*|gap_minutes|gaps|digest|changed):/,
  // Since release 0.7.0, a report also lists a formula's alert. The digest leaves it out, and must not change.
  '0.6.0': /^\/readings\/report.*\.excursions: length/,
};

/** The first releases install the demo's rules at every start. This one sees the earthquake too, and ends it after a minute. */
const isOfDemo = ({ rule }: StoredAlert): boolean => rule === 'demo-earthquake';

/** The API writes some times with six decimals now. */
const toMilliseconds = (answer: unknown): unknown =>
  JSON.parse(JSON.stringify(answer).replaceAll(/(:\d\d\.\d{3})\d{3}Z"/g, '$1Z"'));

/** Gives each item of a list a name, so that the list may have gained others. */
function byIdentity(answer: unknown): unknown {
  const { items } = answer as { readonly items?: readonly Readonly<Record<string, unknown>>[] };
  if (items === undefined) return answer;
  const named = items.map((item, index) => [item['id'] ?? item['seq'] ?? item['handle'] ?? index, item] as const);
  return { ...(answer as object), items: Object.fromEntries(named) as unknown };
}

/** The API gives every answer that the release gave, and may add fields. */
export async function assertAnswers({ admin, facts, release }: Upgraded, except?: RegExp): Promise<void> {
  const ending = facts.alerts.filter(isOfDemo).map(({ id }) => `/alerts/${id}`);
  const differences = [];
  for (const [path, recorded] of Object.entries(facts.answers)) {
    if (except?.test(path) === true || ending.includes(path)) continue;
    const [before, now] = [recorded, await readAnswer(admin, path)].map((each) => byIdentity(toMilliseconds(each)));
    differences.push(...compareJson(before, now, path));
  }
  const { items = [] } = (facts.answers['/deliveries'] ?? {}) as { readonly items?: { id: string; state: string }[] };
  const waiting = items.filter(({ state }) => state === 'waiting').map(({ id }) => id);
  const retried = new RegExp(`^/deliveries.items.(${waiting.join('|')}).(attempts|due_at|reason)\\b`);
  const expected = [...EXPECTED_CHANGES, ANNOUNCED_CHANGES[release], retried, except];
  const isExpected = (difference: string) => expected.some((each) => each?.test(difference));
  assert.deepEqual(
    differences.filter((difference) => !isExpected(difference)),
    [],
  );
}

/** The release's alerts are as it left them. The only new ones are those that were due. */
export async function assertAlerts({ database, facts }: Upgraded): Promise<void> {
  const withoutDemoState = (alert: StoredAlert) => (isOfDemo(alert) ? { ...alert, state: '' } : alert);
  const isRecorded = ({ id }: { readonly id: string }): boolean => facts.alerts.some((alert) => alert.id === id);
  await auditData(() =>
    eventually(async () => {
      const alerts = await loadAlerts(database);
      assert.deepEqual(alerts.filter(isRecorded).map(withoutDemoState), facts.alerts.map(withoutDemoState));
      const added = alerts.filter((alert) => !isRecorded(alert)).map(({ rule, state }) => `${rule} ${state}`);
      assert.deepEqual(added.sort(), facts.dueRules.map((rule) => `${rule} active`).sort());
    }),
  );
}

/** A subscriber of the alert stream gets the active alerts from Redis, not from the database. */
export async function assertActiveAlertsAreServed({ admin, alertsUrl, database }: Upgraded): Promise<void> {
  const { token } = await admin.call<{ token: string }>('POST', '/sessions/alerts-token');
  await eventually(async () => {
    const { alerts } = await fetchActiveAlerts(alertsUrl, [{}], () => Promise.resolve(token));
    const stored = (await loadAlerts(database)).filter(({ state }) => state === 'active');
    assert.deepEqual(alerts.map(({ alert_id: id }) => id).sort(), stored.map(({ id }) => id).sort());
  });
}

/** The admin's session goes on. The operator has her API token, her password and her second factor. */
export async function assertLogins({ admin, apiUrl, facts: { logins }, nowMs }: Upgraded): Promise<void> {
  if (logins === undefined) return;
  const { email, password, secondFactor, apiToken } = logins.operator;
  const renewed = await admin.call('POST', '/sessions/refresh', { refresh_token: logins.admin.refresh_token });
  const half = await fetch(`${apiUrl}/v1/sessions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ method: 'password', email, password }),
  });
  const { code, challenge } = (await half.json()) as { readonly code: string; readonly challenge?: string };
  assert.equal(code, 'second-factor-needed');
  const operator = await admin.signIn({
    method: 'code',
    challenge,
    code: new Authenticator(secondFactor).codeAt(nowMs()),
  });
  for (const login of [operator, admin.withToken(apiToken), admin.withToken(String(renewed['access_token']))])
    await login.call('GET', '/alerts');
}

export const bodyOf = ({ body }: ReceivedRequest): string => Buffer.from(body, 'base64').toString();

/** Each channel sends with the secret that it was given. */
export async function assertChannelSecrets({ admin, facts, outside }: Upgraded): Promise<void> {
  for (const id of Object.keys(facts.channelSecrets)) await admin.call('POST', `/channels/${id}/test`);
  await eventually(() => {
    const sent = JSON.stringify(outside.requests);
    assert.deepEqual(
      Object.values(facts.channelSecrets).filter((secret) => !sent.includes(secret)),
      [],
    );
  });
}

/** A rotation opens every sealed field, also those that no request shows. The services cannot read them afterwards. */
export async function assertSealedFieldsOpen(upgraded: Upgraded): Promise<void> {
  const ring = `${KeyRing.createKey('next')} ${await readFile(join(upgraded.settings.TELLTALE_DEV_DIR, 'key-ring'), 'utf8')}`;
  const output = await telltale(upgraded, ['secrets', 'rotate', '--json'], { TELLTALE_API_KEY_RING: ring });
  const { secrets } = JSON.parse(output) as { readonly secrets: number };
  assert.ok(secrets >= (upgraded.facts.rows['channels'] ?? 0), output);
}
