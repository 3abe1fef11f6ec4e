/** Checks that an upgraded installation finishes what the release has begun. */
import assert from 'node:assert/strict';
import { Webhook } from 'standardwebhooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { loadAlerts } from '../../../testbed/stored/facts.ts';
import { Sensor } from '../../../testbed/stored/sensor.ts';
import { auditData } from '../data-audit.ts';
import { eventually } from '../eventually.ts';
import { bodyOf } from './kept.ts';
import { CATALOGUE, type Upgraded } from './upgraded.ts';

interface Delivery {
  readonly id: string;
  readonly route: string | null;
  readonly purpose: string;
  readonly state: string;
  readonly reason: string | null;
  readonly alert: { readonly id: string; readonly kind: string } | null;
}

const listDeliveries = async ({ admin }: Upgraded, route: string): Promise<readonly Delivery[]> =>
  (await admin.call<{ items: Delivery[] }>('GET', `/deliveries?route=${route}`)).items;

/**
 * Skips the waiting time. The earthquake's latest state and its escalation must each arrive once, with the id that the
 * release has planned them with and a valid signature.
 */
export async function assertPendingAreDelivered(upgraded: Upgraded): Promise<void> {
  const { admin, facts, outside } = upgraded;
  if (facts.webhookSecret === undefined) return;
  const webhook = new Webhook(facts.webhookSecret);
  const { items } = facts.answers['/deliveries'] as { readonly items: readonly Delivery[] };
  const planned = items.filter(({ route, state }) => route === 'town' && state === 'waiting');
  outside.down = CATALOGUE;
  outside.requests.length = 0;
  // An edited channel is retried at once, and the escalation follows its route.
  await admin.call('PATCH', '/channels/siren', { name: 'Repaired' });
  const escalation = [{ after_s: 1, to: { people: ['maria'] } }];
  await admin.call('PATCH', '/routes/town', { route: { rules: ['earthquake'], channels: ['siren'], escalation } });
  await auditData(async () => {
    await eventually(async () => {
      const deliveries = await listDeliveries(upgraded, 'town');
      assert.deepEqual(
        deliveries.filter(({ state, reason }) => state !== 'delivered' && !reason?.startsWith('superseded')),
        [],
      );
    });
    const received = outside.requests
      .filter(({ path }) => path === '/siren')
      .map((request) => {
        const { 'webhook-id': id = '', 'webhook-timestamp': sentS, 'webhook-signature': signature } = request.headers;
        // `verify` would compare the timestamp with this process's clock.
        assert.equal(signature, webhook.sign(id, new Date(Number(sentS) * 1000), bodyOf(request)));
        return { id, ...(JSON.parse(bodyOf(request)) as { type: string; data: { alert: Alert } }) };
      });
    // A restarted worker can still refine the earthquake, which arrives as an update.
    const pending = received.filter(({ type }) => type !== 'alert.updated');
    assert.deepEqual(pending.map(({ type }) => type).sort(), ['alert.escalation', 'alert.raised']);
    const idsOf = (deliveries: readonly { readonly id: string }[]) => deliveries.map(({ id }) => id).sort();
    assert.deepEqual(idsOf(pending), idsOf(planned));
    const versions = received.filter(({ type }) => type !== 'alert.escalation').map(({ data }) => data.alert.version);
    assert.equal(new Set(versions).size, versions.length, `a version arrived twice: ${versions.join()}`);
  });
}

const sensorOf = ({ facts, nowMs }: Upgraded, id: string) =>
  new Sensor(id, facts.sensors[id] ?? assert.fail(id), nowMs);

/** @param id of a rule and of its one sensor */
async function assertBeganWithFirstReading({ admin, facts }: Upgraded, id: string): Promise<void> {
  const { items } = await admin.call<{ items: Alert[] }>('GET', `/alerts?rule=${id}&group=incident`);
  const crossedUs = facts.readings.find(([device]) => device === id)?.[3] ?? NaN;
  assert.deepEqual(
    items.map((alert) => [alert.incident_alerts, alert.incident_started_at]),
    [[1, new Date(crossedUs / 1000).toISOString()]],
  );
}

/** A duration began before the stop. After a restart, a timer waits 75 s for late readings, but a live one ends that wait. */
export async function assertDurationContinues(upgraded: Upgraded): Promise<void> {
  await sensorOf(upgraded, 'slow').send(upgraded.ingestPort, [{ metric: 'air', unit: 'Cel', values: [14] }]);
  await eventually(() => assertBeganWithFirstReading(upgraded, 'slow'));
}

/** The devices send with the keys that they had. Each reading ends the release's alert, and its route says so. */
export async function assertAlertsRecover(upgraded: Upgraded): Promise<void> {
  const { admin, database, facts, ingestPort } = upgraded;
  const active = facts.alerts.filter(({ state }) => state === 'active');
  const ending = [];
  for (const { rule, device, series } of facts.recoveries) {
    await sensorOf(upgraded, device).send(ingestPort, series);
    ending.push(active.find((alert) => alert.rule === rule && alert.subject === device) ?? assert.fail(rule));
  }
  for (const { id, rule } of ending) {
    const alert = await eventually(async () => {
      const details = await admin.call<Alert>('GET', `/alerts/${id}`);
      assert.equal(details.state, 'cleared', rule);
      return details;
    });
    assert.deepEqual([rule, alert.end_reason, alert.incident], [rule, 'recovered', id]);
  }
  // Releases before 0.7.0 record no incident, and no start of an alert that a timer has raised.
  await assertBeganWithFirstReading(upgraded, 'warm');
  // The sensors of `silent` fall silent again.
  const others = (alerts: typeof facts.alerts) => alerts.filter(({ rule }) => rule !== 'silent').length;
  assert.equal(others(await loadAlerts(database)), others(facts.alerts) + facts.dueRules.length);

  // One route names its rules, and the other a tag.
  for (const [route, rules] of Object.entries({ home: ['warm', 'frost'], tagged: ['range'] })) {
    const expected = ending.filter(({ rule }) => rules.includes(rule)).map(({ id }) => `${id} delivered`);
    if (facts.logins === undefined || expected.length === 0) continue;
    await eventually(async () => {
      const ends = (await listDeliveries(upgraded, route)).filter(({ alert }) => alert?.kind === 'cleared');
      assert.deepEqual(ends.map(({ alert, state }) => `${alert?.id} ${state}`).sort(), expected.sort());
    });
  }
}
