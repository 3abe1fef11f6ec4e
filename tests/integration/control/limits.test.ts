import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { limitInputSchema } from '../../../contracts/api/limits.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { listAlerts } from '../../../control/alerting/alerts/list-alerts.ts';
import { listLimits } from '../../../control/alerting/limits/list-limits.ts';
import { setLimit } from '../../../control/alerting/limits/set-limit.ts';
import { ActiveRuleCache, loadActiveRules } from '../../../control/alerting/rules/active-rules.ts';
import { applyRules } from '../../../control/alerting/rules/apply-rules.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { listDeviceLimits } from '../../../control/alerting/rules/device-limits.ts';
import { muteRule, unmuteRule } from '../../../control/alerting/rules/mute-rule.ts';
import { parseRuleInput } from '../../../control/alerting/rules/parse-rules.ts';
import { setRuleEnabled } from '../../../control/alerting/rules/save-rule.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';
import { updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { loadRuleTargets } from '../../../control/fleet/devices/metric-watch.ts';
import { ALL_METRICS, TileMetricLoader } from '../../../control/fleet/overview/tile-metrics.ts';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { loadLimitHistory } from '../../../control/fleet/records/limit-history.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { parseInput } from '../../../control/outcome.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { toHealthResponse } from '../../../control/system/health/present.ts';
import { buildHealthReport } from '../../../control/system/health/report.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { ADMIN, actorWith, refusalOf, resultOf, valueOf } from '../../../testbed/registry/control.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { runTelltale } from '../../support/command-line.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const humid = (device: string, value: number, unit = '%RH') => ({
  device,
  readings: [numberReading('humidity', Date.now() * 1000, value, unit)],
});

/** `north-1` is in the site `barn`, and `south-1` in `cellar`. */
async function openSites(stores: WorkerStores) {
  const region = await ObservedRegion.open(stores);
  for (const [id, device] of [
    ['barn', 'north-1'],
    ['cellar', 'south-1'],
  ] as const) {
    resultOf(await saveSite(stores, ADMIN, { id, name: id }));
    resultOf(await updateDevice(stores, ADMIN, device, { site: id }));
  }
  const attempt = async (given: object, actor = ADMIN) => {
    const input = parseInput(limitInputSchema, given);
    return input.ok ? await setLimit(stores, actor, input.value) : input;
  };
  const set = async (given: object, actor = ADMIN) => resultOf(await attempt(given, actor));
  return { region, attempt, set };
}

test('the nearest limit watches each device, also a later one, and a report has those of each time', async () => {
  await using stores = await openWorkerStores();
  const { region, set } = await openSites(stores);
  const fromMs = Date.now();
  await region.send(humid('north-1', 50), humid('south-1', 50, '%'));
  await set({ metric: 'humidity', above: 70, severity: 'Moderate', headline: 'Damp' });
  const barn = await set({ metric: 'humidity', site: 'barn', above: 90 });
  assert.deepEqual(
    [barn.limit.severity, barn.limit.headline, barn.replaces],
    ['Moderate', 'Damp', [{ rule: 'limit-humidity', headline: 'Damp' }]],
  );
  assert.equal((await set({ metric: 'humidity', site: 'barn', above: 90 })).change, 'none');
  await region.project();
  await region.send(humid('north-1', 80), humid('south-1', 80, '%'), humid('nowhere-1', 80));
  const told = async () =>
    (await readTransitions(stores.redis)).map(
      ({ transition: { subject, rule, kind } }) => `${subject} ${rule} ${kind}`,
    );
  assert.deepEqual((await told()).sort(), ['nowhere-1 limit-humidity raised', 'south-1 limit-humidity raised']);

  resultOf(await updateDevice(stores, ADMIN, 'north-1', { site: 'cellar' }));
  // A period shorter than a millisecond is left out.
  await delay(5);
  await set({ metric: 'humidity', device: 'north-1', below: 20, above: 75 });
  const effective = valueOf(await listLimits(stores, ADMIN, { limit: 9, device: 'north-1' })).items;
  assert.deepEqual(
    effective.map(({ limit_for: level, below, above }) => [level, below, above]),
    [['device', 20, 75]],
  );
  assert.equal((await loadActiveRules(stores.database)).find(({ id }) => id === 'limit-humidity')?.version, 1);
  const [target] = await loadRuleTargets(stores.database, ['north-1']);
  const history = await loadLimitHistory(stores.database, ['north-1'], { fromMs, toMs: Date.now() + 1000 });
  const periods = history(target!, { device: 'north-1', metricId: 0, name: 'humidity', unit: '%RH' });
  assert.deepEqual(
    periods.filter(({ assumed }) => !assumed).map(({ max }) => max),
    [70, 90, 70, 75],
  );
});

test('a limit gets the unit that devices send, and bad input is refused with its field', async () => {
  await using stores = await openWorkerStores();
  const { region, attempt, set } = await openSites(stores);
  const timeUs = Date.now() * 1000;
  const leak = { metric: metricName('leak'), timeUs, unit: undefined, value: false };
  await region.send(
    {
      device: 'north-1',
      readings: [numberReading('co2', timeUs, 0.0006, '/'), numberReading('level', timeUs, 1, 'm'), leak],
    },
    { device: 'south-1', readings: [numberReading('level', timeUs, 40, '%')] },
  );
  await stores.redis.hset(redisKeys.sentUnits, 'co2|ppm', Date.now());
  const { limit } = await set({ metric: 'co2', above: 1000 });
  assert.deepEqual([limit.unit, limit.headline, limit.duration_s], ['ppm', 'CO2 too high', 0]);
  assert.equal((await set({ metric: 'leak', state: 'on' })).limit.state, 'on');
  assert.equal((await set({ metric: 'pump_running', state: 'off' })).limit.headline, 'Pump alarm');
  assert.equal((await set({ metric: 'level', site: 'cellar', below: 10 })).limit.unit, '%');
  assert.match(
    (await set({ metric: 'co2', site: 'barn', below: 300 })).warnings.join(),
    /above 1000 ppm no longer alert/,
  );
  assert.equal((await set({ offline: true })).limit.duration_s, 300);
  for (const [given, pointer, fix] of [
    [{ metric: 'co2', below: 9, above: 3 }, '/below', /must be less than above/],
    [{ metric: 'co2', above: 3, site: 'attic' }, '/site', /there is no site attic/],
    [{ metric: 'co2', above: 3, site: 'north' }, '/site', /must be the id of a site/],
    [{ metric: 'co2', above: 3, device: 'nobody' }, '/device', /there is no device nobody/],
    [{ metric: 'co2', above: 3, unit: 'Cel' }, '/unit', /another quantity .* ppm/],
    [{ metric: 'temperature', site: 'barn', above: 3, unit: 'F' }, '/unit', /^F is the farad: .* write degF$/],
    [{ metric: 'temperature', above: 3, unit: '°F' }, '/unit', /^is not a known unit: write degF$/],
    [{ metric: 'disk_*', above: 3 }, '/metric', /^must be one name, without wildcards/],
    [{ metric: 'level', above: 3 }, '/unit', /is needed/],
    [{ metric: 'leak', above: 3 }, '/above', /use state/],
    [{ metric: 'co2', state: 'on' }, '/state', /use above or below/],
    [{ metric: 'co2', exempt: true }, '/exempt', /needs a site or a device/],
    [{ metric: 'co2', offline: true }, '/metric', /cannot be combined/],
    [{ metric: 'co2' }, '/above', /is missing/],
  ] as const) {
    const [error] = refusalOf(await attempt(given)).errors ?? [];
    assert.equal(error?.pointer, pointer, JSON.stringify(given));
    assert.match(error.detail, fix);
  }
  const co2 = (await loadActiveRules(stores.database)).find(({ id }) => id === 'limit-co2')!;
  assert.match(refusalOf(await applyRules(stores, ADMIN, [{ ...co2, id: 'again' }])).detail, /limit-co2 is already/);
});

test("an operator of one site cannot weaken the limits of others, nor anybody's ordinary rule", async () => {
  await using stores = await openWorkerStores();
  const { region, attempt, set } = await openSites(stores);
  const fire = thresholdRule({
    id: 'fire',
    status: 'Actual',
    scope: { metrics: ['humidity'] },
    limit: 60,
    clear_limit: 60,
  });
  resultOf(await applyRules(stores, ADMIN, [fire]));
  await region.send(humid('north-1', 50), humid('south-1', 50));
  await set({ metric: 'humidity', above: 70 });
  await set({ metric: 'humidity', site: 'cellar', above: 65 });
  assert.match(resultOf(await applyRules(stores, ADMIN, [fire])).warnings[0]?.warning ?? '', /applies in addition/);
  const farmer = actorWith({ role: 'operator', zones: ['barn'] });
  const own = await set({ metric: 'humidity', device: 'north-1', above: 95 }, farmer);
  assert.match(own.warnings.join(), /also watches this value/);
  const before = await loadActiveRules(stores.database);
  const ruleOf = (id: string, changes: object) => ({ ...before.find((rule) => rule.id === id)!, ...changes });
  const attempts = [
    () => attempt({ metric: 'humidity', above: 99 }, farmer),
    () => attempt({ metric: 'humidity', site: 'cellar', exempt: true }, farmer),
    () => attempt({ metric: 'humidity', device: 'south-1', exempt: true }, farmer),
    () => attempt({ metric: 'humidity', device: 'north-1', above: 95, override_rules: true }, farmer),
    () => applyRules(stores, farmer, [ruleOf(own.rule, { overrides: ['fire'] })]),
    () => applyRules(stores, farmer, [ruleOf(own.rule, { overrides: ['a-later-rule'] })]),
    () => applyRules(stores, farmer, [ruleOf(own.rule, { scope: { metrics: ['humidity'], devices: ['south-1'] } })]),
    ...['limit-humidity', 'limit-humidity-cellar'].flatMap((id) => [
      () => applyRules(stores, farmer, [ruleOf(id, { limit: 99 })]),
      () => setRuleEnabled(stores, farmer, id, { enabled: false }),
      () => muteRule(stores, farmer, id, { for_s: 60 }),
      () => muteRule(stores, farmer, id, { for_s: 60, devices: ['north-1', 'south-1'] }),
      () => unmuteRule(stores, farmer, id),
      () => unmuteRule(stores, farmer, id, 'south-1'),
      () => deleteRule(stores, farmer, id),
    ]),
    () => muteRule(stores, farmer, 'fire', { for_s: 60, devices: ['north-1'] }),
  ];
  for (const each of attempts) assert.equal((await each()).ok, false, String(each));
  assert.deepEqual(await loadActiveRules(stores.database), before);
  assert.deepEqual(
    valueOf(await listLimits(stores, farmer, { limit: 9 })).items.map(({ rule }) => rule),
    ['limit-humidity', own.rule],
  );
});

test("a site's operator mutes an inherited limit for one device, which shows on its value and alert, and in a note", async () => {
  await using stores = await openWorkerStores();
  const { region, set, findings } = await openGrid(stores);
  await region.send(humid('north-1', 50), humid('south-1', 50));
  const { rule } = await set({ metric: 'humidity', above: 70, duration_s: 0 });
  const offline = await set({ offline: true });
  await region.project();
  await region.send(humid('north-1', 80));
  await new AlertStore(stores.database).store(await readTransitions(stores.redis));
  const farmer = actorWith({ role: 'operator', zones: ['barn'] });
  const shown = async () => {
    const tiles = new TileMetricLoader({
      database: stores.database,
      redis: stores.redis,
      contacts: new PresenceReader(stores.redis),
      rules: new ActiveRuleCache(stores.database),
    });
    return [
      valueOf(await listAlerts(stores, farmer, { limit: 9, group: 'cause', state: 'active' })).items[0]?.muted_until,
      valueOf(await listDeviceLimits(stores, farmer, 'north-1')).items[0]?.muted_until,
      ...(await tiles.load(['north-1', 'south-1'], ALL_METRICS, true)).shown.map((value) => value.muted_until),
    ];
  };
  resultOf(await muteRule(stores, farmer, offline.rule, { for_s: 60, devices: ['north-1'] }));
  assert.deepEqual(await shown(), [undefined, undefined, undefined, undefined]);
  const until = resultOf(await muteRule(stores, farmer, rule, { for_s: 3600, devices: ['north-1'] })).muted_until;
  assert.deepEqual(await shown(), [until, until, until, undefined]);
  assert.deepEqual(new Set((await findings(ADMIN, 'devices-muted')).map(({ level }) => level)), new Set(['info']));

  const both = resultOf(await muteRule(stores, ADMIN, rule, { for_s: 7200, devices: ['north-1', 'south-1'] }));
  assert.equal(resultOf(await unmuteRule(stores, farmer, rule, 'north-1')).muted_until, null);
  assert.deepEqual(await shown(), [undefined, undefined, undefined, both.muted_until]);
  const all = resultOf(await muteRule(stores, ADMIN, rule, { for_s: 60 }));
  assert.equal(resultOf(await unmuteRule(stores, farmer, rule, 'north-1')).muted_until, all.muted_until);

  const own = await set({ metric: 'humidity', device: 'north-1', above: 75 }, farmer);
  const muted = resultOf(await muteRule(stores, farmer, own.rule, { for_s: 60, devices: ['north-1'] }));
  await stores.database.query(`INSERT INTO public_page (settings) VALUES ('{"time_zone": "Asia/Kolkata"}')`);
  const local = new Date(Date.parse(muted.muted_until ?? '') + 5.5 * HOUR_MS).toISOString().slice(11, 16);
  const { warnings } = await set({ metric: 'humidity', device: 'north-1', above: 76 }, farmer);
  assert.match(warnings.join(), new RegExp(`is muted: .* ${local} Asia/Kolkata`));
});

test('the commands set, list and remove limits, warn of a route that misses one, and limits block a rollback', async () => {
  await using stores = await openWorkerStores();
  const { region, set } = await openSites(stores);
  await region.send(humid('north-1', 50));
  await set({ metric: 'humidity', above: 70, duration_s: 20 });
  await stores.database.query(
    `INSERT INTO routes (id, definition) VALUES ('damp', '{"name": "Damp", "rules": ["limit-humidity"]}')`,
  );
  const telltale = async (line: string) => {
    const settings = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
    const running = runTelltale(line.split(' '), settings);
    let result;
    do await region.project();
    while ((result = await Promise.race([running, delay(20)])) === undefined);
    return result.stdout + result.stderr;
  };
  const saved = await telltale('limits set humidity --site barn --below -5 --above 90');
  assert.match(
    saved,
    /humidity, site barn: alerts when below -5 or above 90 %RH for 20s; there it replaces the rule limit-humidity /,
  );
  assert.match(saved, /; an alert ends between -4.9 and 88.2 %RH$/m);
  assert.match(await telltale('limits set humidity --above 70 --margin 5'), /an alert ends at 65 %RH or less/);
  assert.match(await telltale('limits set humidity --above 70 --margin default'), /ends at 68.6 %RH or less/);
  assert.match(
    await telltale('limits set humidity --above 70 --instruction Ventilate --json'),
    /"instruction": ?"Ventilate"/,
  );
  assert.doesNotMatch(await telltale('limits set humidity --above 70 --instruction= --json'), /Ventilate/);
  assert.match(saved, /route “Damp” .* add the rule limit-humidity-barn/);
  assert.match(await telltale('limits list --device north-1'), /humidity +site barn +below -5 or above 90 %RH for 20s/);
  await set({ offline: true });
  assert.match(await telltale('limits list'), /^offline switch +all devices/m);
  assert.match(await telltale('zones delete barn'), /rules use the site barn: change limit-humidity-barn first/);
  assert.match(await telltale('zones delete cellar'), /the site cellar is deleted/);
  assert.match(await telltale('limits set humidity --above 70%'), /--above must be a number/);
  assert.match(await telltale('migrate --to 0.6.0 --dry-run'), /limit limit-humidity-barn/);
  assert.match(await telltale('limits unset humidity --site barn'), /that of all devices applies again: above 70 %RH/);
  resultOf(await muteRule(stores, ADMIN, 'limit-humidity', { for_s: 86_400 }));
  assert.match(await telltale('limits set humidity --above 75'), /warning: .* is muted: it raises no alert until 20/);
  assert.match(await telltale('limits list'), /above 75 %RH for 20s \(muted until 20/);
  assert.match(await telltale('unmute limit-humidity --device north-1'), /is still muted for all devices until 20/);
});

test('a rollback names the active alerts of a limit, and its remedy keeps them', async () => {
  await using stores = await openWorkerStores();
  const { region, set } = await openSites(stores);
  await region.send(humid('north-1', 50));
  const { rule: id } = await set({ metric: 'humidity', site: 'barn', above: 70 });
  const exemption = await set({ metric: 'humidity', site: 'cellar', exempt: true });
  const offline = await set({ offline: true });
  await region.project();
  await region.send(humid('north-1', 80));
  const raises = (await readTransitions(stores.redis)).map(({ transition }) => ({ cursor: '1-0', transition }));
  await new AlertStore(stores.database).store(raises);
  const blockers = async () =>
    (await planRollbackTo('0.6.0', stores.database)).blockers
      .map(({ object, remedy }) => `${object}: ${remedy}`)
      .join('\n');
  const listed = await blockers();
  assert.match(listed, /^limit limit-humidity-barn \(active alerts: north-1\): .*keep its id/m);
  assert.match(listed, new RegExp(`^limit ${exemption.rule}, an exemption: `, 'm'));
  assert.match(listed, /^rule limit-offline, an offline switch: .*wait for its "absent_s"/m);

  const limit = (await loadActiveRules(stores.database)).find((rule) => rule.id === id);
  const scope = { metrics: ['humidity'], devices: ['north-1'] };
  resultOf(
    await applyRules(stores, ADMIN, [ruleSchema.parse({ ...limit, limit_for: undefined, scope, clear_after_s: 0 })]),
  );
  resultOf(await setRuleEnabled(stores, ADMIN, offline.rule, { enabled: false }));
  await region.project();
  await region.send(humid('north-1', 81));
  await region.send(humid('north-1', 50));
  const told = (await readTransitions(stores.redis)).map(({ transition }) => [transition.alert_id, transition.kind]);
  const alertId = raises[0]?.transition.alert_id;
  assert.deepEqual(told, [
    [alertId, 'raised'],
    [alertId, 'cleared'],
  ]);
  assert.doesNotMatch(await blockers(), /limit-humidity-barn/);
  assert.match(await blockers(), /^rule limit-offline, a disabled offline switch: delete it/m);
});

async function openGrid(stores: WorkerStores) {
  const { region, attempt, set } = await openSites(stores);
  const monitor = new HealthMonitor(stores);
  return {
    region,
    attempt,
    set,
    send: async (device: string, metric: string, unit: string, ...values: number[]) => {
      await region.project();
      for (const value of values)
        await region.send({ device, readings: [numberReading(metric, Date.now() * 1000, value, unit)] });
    },
    kindsOf: async (device: string) =>
      (await readTransitions(stores.redis)).flatMap(({ transition }) =>
        transition.subject === device ? transition.kind : [],
      ),
    findings: async (viewer = ADMIN, prefix = 'limit-') => {
      await region.project();
      const snapshot = await monitor.invalidate().snapshot();
      // No worker holds a lease here, and health does not judge devices during such an outage.
      const states = snapshot.states ?? snapshot.lastStates;
      const report = await buildHealthReport(stores, { ...snapshot, states }, viewer);
      return toHealthResponse(report, 'en').findings.filter(({ code }) => code.startsWith(prefix));
    },
  };
}

test('an alert ends at the usual value, and at a bound of the quantity if there is no history', async () => {
  await using stores = await openWorkerStores();
  const { set, send, kindsOf, findings } = await openGrid(stores);
  await send('north-1', 'frequency', 'Hz', 50);
  await send('nowhere-1', 'frequency', 'Hz', 49.6);
  await set({ metric: 'frequency', device: 'nowhere-1', exempt: true });
  const saved = await set({ metric: 'frequency', below: 49.5 });
  assert.deepEqual([saved.limit.recovers_above, saved.warnings], [49.75, []]);
  await send('north-1', 'frequency', 'Hz', 49, 50.05, 47);
  assert.deepEqual(await kindsOf('north-1'), ['raised', 'cleared', 'raised']);
  assert.equal((await set({ metric: 'frequency', below: 49.5 })).change, 'none');

  await set({ metric: 'charge', below: 99, unit: '%' });
  await send('south-1', 'charge', '%', 80, 100);
  assert.deepEqual(await kindsOf('south-1'), ['raised', 'cleared']);
  assert.deepEqual(await findings(), []);
});

test("a site's limit is fitted to its devices although the site's name is not its id, and so is a limit in a file checked", async () => {
  await using stores = await openWorkerStores();
  const { set, send } = await openGrid(stores);
  resultOf(await saveSite(stores, ADMIN, { id: 'barn', name: 'Old barn' }));
  await send('north-1', 'frequency', 'Hz', 50);
  const { rule, limit } = await set({ metric: 'frequency', site: 'barn', below: 49.5 });
  assert.equal(limit.recovers_above, 49.75);
  const saved = (await loadActiveRules(stores.database)).find(({ id }) => id === rule);
  const { warnings } = resultOf(await applyRules(stores, ADMIN, [ruleSchema.parse({ ...saved, clear_limit: 51 })]));
  assert.match(JSON.stringify(warnings), /may never end.* ends only at 51 Hz/);
});

test('health reports a limit that was set without history and cannot end, and its repair ends the alert', async () => {
  await using stores = await openWorkerStores();
  const { set, send, kindsOf, findings } = await openGrid(stores);
  await set({ metric: 'frequency', below: 49.5, unit: 'Hz' });
  await send('south-1', 'frequency', 'Hz', 50);
  await send('north-1', 'frequency', 'Hz', 49);
  assert.deepEqual(await findings(actorWith({ role: 'viewer', zones: ['barn'] })), []);
  assert.equal((await findings())[0]?.level, 'warning');
  await send('north-1', 'frequency', 'Hz', 50.05, 47);
  await eventually(async () => assert.equal((await findings())[0]?.level, 'problem'));
  const [finding, ...others] = await findings();
  assert.deepEqual([finding?.code, others], ['limit-cannot-end', []]);
  assert.equal(finding?.cause, 'it ends only at 50.49 Hz, and the usual value is 50 Hz (south-1, north-1)');
  assert.match(finding.fix, /"telltale limits set frequency --below 49.5 --unit Hz --margin default"/);
  const [own] = await findings(actorWith({ role: 'viewer', zones: ['barn'] }));
  assert.deepEqual(own?.device_names, ['north-1']);
  assert.deepEqual([own.repairs, own.fix], [[], 'ask an operator of all zones to repair this limit']);
  assert.deepEqual(await kindsOf('north-1'), ['raised']);

  assert.equal((await set({ metric: 'frequency', below: 49.5 })).limit.recovers_above, 49.75);
  await send('north-1', 'frequency', 'Hz', 50.05);
  assert.deepEqual(await kindsOf('north-1'), ['raised', 'cleared']);
  assert.deepEqual(await findings(), []);
});

test('a margin that somebody has set survives edits, inheritance and an export, until it is reset', async () => {
  await using stores = await openWorkerStores();
  const { attempt, set, send } = await openGrid(stores);
  await send('north-1', 'temperature', 'Cel', 4);
  const marginOf = async (given: object) => {
    const { limit } = await set({ metric: 'temperature', ...given });
    return [limit.margin, limit.recovers_below];
  };
  assert.deepEqual(await marginOf({ above: 8, margin: 2 }), [2, 6]);
  const exported = JSON.parse(JSON.stringify(await loadActiveRules(stores.database))) as object[];
  resultOf(await applyRules(stores, ADMIN, [valueOf(parseRuleInput({ ...exported[0] }))]));
  assert.deepEqual(await marginOf({ above: 9 }), [2, 7]);
  assert.deepEqual(await marginOf({ site: 'barn', above: 50, unit: 'degF' }), [3.6, 46.4]);
  const tooWide = await attempt({ metric: 'temperature', below: 3, above: 6 });
  assert.equal(refusalOf(tooWide).errors?.[0]?.pointer, '/margin');
  const stuck = await set({ metric: 'temperature', device: 'north-1', above: 5, unit: 'Cel' });
  assert.match(stuck.warnings.join(), /may never end.* only at 3 °C, and the usual value is 4 °C \(north-1\)/);
  assert.deepEqual(await marginOf({ above: 9, margin: null }), [undefined, 8.5]);
});

test('an instruction survives edits, inheritance and an export, until it is removed', async () => {
  await using stores = await openWorkerStores();
  const { set, send } = await openGrid(stores);
  await send('north-1', 'temperature', 'Cel', 4);
  const save = (given: object) => set({ metric: 'temperature', above: 8, ...given });
  const instructionOf = async (given: object) => (await save(given)).limit.instruction;
  assert.equal(await instructionOf({ instruction: 'Call Ana.' }), 'Call Ana.');
  const exported = JSON.parse(JSON.stringify(await loadActiveRules(stores.database))) as object[];
  resultOf(await applyRules(stores, ADMIN, [valueOf(parseRuleInput({ ...exported[0] }))]));
  assert.equal(await instructionOf({ above: 9 }), 'Call Ana.');
  assert.equal(await instructionOf({ site: 'barn' }), 'Call Ana.');
  assert.equal(await instructionOf({ site: 'barn', instruction: null }), undefined);
  assert.equal(await instructionOf({ site: 'barn' }), undefined);
  assert.equal((await save({ site: 'barn', instruction: null })).change, 'none');
});

test('the history of a value is calibrated, omits deleted readings, and falls back on the latest reading', async () => {
  await using stores = await openWorkerStores();
  const { region, set } = await openGrid(stores);
  const reading = (device: string, hoursAgo: number, value: number) => ({
    device,
    readings: [numberReading('temperature', (Date.now() - hoursAgo * HOUR_MS) * 1000, value, 'Cel')],
  });
  await region.send(reading('north-1', 5, 7), reading('south-1', 5, 7.6), reading('nowhere-1', 200, 7.2));
  await region.send(reading('south-1', 2, 7.9));
  const certificate = { certificate: 'C-1', calibrated_on: '2025-01-01', due_on: '2099-01-01' };
  resultOf(await recordCalibration(stores, ADMIN, 'north-1', { metric: 'temperature', offset: 0.8, ...certificate }));
  await stores.database.query(
    `UPDATE calibrations SET in_force_from = in_force_from - interval '1 day';
     INSERT INTO reading_voids (device_id, metric_id, from_at, to_at, reason, recorded_by)
     SELECT device_id, metric_id, now() - interval '3 hours', now(), 'Cleaning', 'ana' FROM metrics WHERE device_id = 'south-1'`,
  );
  const ends = [];
  for (const device of ['north-1', 'south-1', 'nowhere-1'])
    ends.push((await set({ metric: 'temperature', device, above: 8 })).limit.recovers_below);
  assert.deepEqual(ends, [7.9, 7.8, 7.6]);
});

test('a limit on consumption is inherited, keeps its period, and is refused beside release 0.7.0', async () => {
  await using stores = await openWorkerStores();
  const { region, attempt, set } = await openSites(stores);
  const startUs = Date.now() * 1000 - 1e6;
  const meters = (step: number, m3: number) =>
    ['north-1', 'south-1'].map((device) => ({ device, readings: [numberReading('water', startUs + step, m3, 'm3')] }));
  await region.send(...meters(0, 4832.1));
  const all = await set({ metric: 'water', above: 500, unit: 'l', per: 'day' });
  assert.partialDeepStrictEqual(all.limit, {
    above: 500,
    per: 'day',
    recovers_below: 490,
    headline: 'Water use too high',
  });
  assert.equal((await set({ metric: 'water', above: 500 })).change, 'none');
  const barn = await set({ metric: 'water', site: 'barn', above: 900, margin: 50 });
  assert.partialDeepStrictEqual(barn.limit, { above: 900, per: 'day', unit: 'l', margin: 50 });
  await region.project();
  await region.send(...meters(1, 4832.6));
  await region.send(...meters(2, 4832.712));
  const raised = (await readTransitions(stores.redis)).map(({ transition: { subject, evidence } }) => {
    return [subject, evidence.per, Math.round((evidence.measure ?? 0) * 86_400)];
  });
  assert.deepEqual(raised, [['south-1', 'day', 612]]);

  resultOf(await updateDevice(stores, ADMIN, 'south-1', { site: 'barn' }));
  await set({ metric: 'water', device: 'south-1', above: 600 });
  await region.project();
  await region.send(...meters(3, 4832.713));
  assert.deepEqual(
    (await readTransitions(stores.redis))
      .slice(1)
      .map(({ transition }) => [transition.rule, transition.kind, transition.end_reason]),
    [
      ['limit-water-south-1', 'raised', undefined],
      ['limit-water', 'cancelled', 'replaced'],
    ],
  );

  const onTotal = await set({ metric: 'water', device: 'north-1', above: 5000, unit: 'm3', per: null });
  assert.deepEqual([onTotal.limit.per, onTotal.limit.margin], [undefined, undefined]);
  assert.match(onTotal.warnings.join(), /is a counter, and the limit is on its total reading/);
  assert.match(
    JSON.stringify(refusalOf(await attempt({ metric: 'water', below: 5, per: 'day' }))),
    /only an upper limit/,
  );
  assert.match(JSON.stringify(refusalOf(await attempt({ metric: 'water', above: 5, margin: 6 }))), /must not exceed/);
  const { blockers } = await planRollbackTo('0.7.0', stores.database);
  assert.deepEqual(
    blockers.map(({ object }) => object),
    [
      'the limit on consumption limit-water',
      'the limit on consumption limit-water-barn',
      'the limit on consumption limit-water-south-1',
    ],
  );
  const older = JSON.stringify({ service: 'worker', machine: 'a', version: '0.7.0' });
  await stores.redis.zadd(redisKeys.processes, Date.now() + 60_000, older);
  assert.match(JSON.stringify(refusalOf(await attempt({ metric: 'water', above: 600 }))), /upgrade-unfinished/);
});

test('a new limit on consumption counts what the meter used before it, also if it is saved during a dropout', async () => {
  await using stores = await openWorkerStores();
  const { region, set } = await openSites(stores);
  const nowUs = Date.now() * 1000;
  const meter = (minutesAgo: number, m3: number) => ({
    device: 'north-1',
    readings: [numberReading('water', nowUs - minutesAgo * 60e6, m3, 'm3')],
  });
  await region.send(meter(1500, 4000), meter(600, 4832), meter(300, 4832.35), meter(0.1, 0));
  await set({ metric: 'water', above: 500, unit: 'l', per: 'day' });
  await region.project();
  await region.send(meter(0.05, 4832.45));
  await region.send(meter(0, 4832.55));
  const raised = (await readTransitions(stores.redis)).map(({ transition }) => transition.evidence.measure ?? 0);
  assert.deepEqual(
    raised.map((perS) => Math.round(perS * 86_400)),
    [550],
  );
});
