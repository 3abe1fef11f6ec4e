import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ALERT_STREAM_SUBPROTOCOL } from '../../../contracts/alerts/alert-stream.ts';
import { hasRole } from '../../../control/actor.ts';
import { loadCoverageStations } from '../../../control/fleet/coverage/load-stations.ts';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { DataCentreClients } from '../../../control/seismic/data-centres/data-centre-clients.ts';
import { changeTrackRecordSettings } from '../../../control/seismic/track-record/settings.ts';
import { updateTrackRecord } from '../../../control/seismic/track-record/update-track-record.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { RoutingDirectory } from '../../../services/notifier/directory/directory.ts';
import { NotifierRegistryCache } from '../../../services/notifier/directory/registry-cache.ts';
import { AlertMapCache } from '../../../services/notifier/map/alert-map-cache.ts';
import { answerPreviews } from '../../../services/notifier/preview/preview-responder.ts';
import { AlertFollower } from '../../../services/worker/associate/alert-follower.ts';
import { WarnedZoneResolver } from '../../../services/worker/associate/warned-zone-resolver.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { createDetecting, readTransitions } from '../../support/detecting.ts';
import { ALL, openSubscriber } from '../../support/alert-subscriber.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import type { ReceivedMail } from '../../../testbed/stack/mail-server.ts';
import { partOf } from '../../support/mail-parts.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { CASES } from '../api/all-cases.ts';
import { createCallers, signInAgain, type Caller } from './callers.ts';
import { findMarkers, snapshotOutside } from './detect-leaks.ts';
import {
  generateRequests,
  loadOperations,
  SUBSCRIPTION,
  type GeneratedRequest,
  type Operation,
} from './generate-requests.ts';
import { listen } from './listen.ts';
import { openPlatform, type Platform } from './platform.ts';
import { seedTargets, type Targets } from './targets.ts';
import { MARKED_POSITION, raiseDeviceAlert, raiseQuake, seedTwoZones } from './two-zones.ts';

/** The public page and its subscriber emails show all named places. Every other output keeps them within their zones. */
const PUBLISHED = 'canary-school';

let platform: Platform;
let root: Caller;
let callers: readonly Caller[];
let targets: Targets;
let operations: readonly Operation[];

async function openSeededPlatform(): Promise<void> {
  platform = await openPlatform();
  const { api } = platform;
  platform.own(await runJobs(api));
  const admins = await seedTwoZones(platform);
  root = { name: 'root', token: admins.root };
  assert.equal((await api.ask('POST', '/v1/public/subscriptions', { body: SUBSCRIPTION })).status, 204);
  await api.stores.database.query('UPDATE subscribers SET confirmed_at = now()');
  const alerts = { own: [] as string[], foreign: [] as string[] };
  await platform.deliver(async () => {
    alerts.foreign = [await raiseDeviceAlert(platform, 'south')];
    alerts.own = [await raiseDeviceAlert(platform, 'north'), ...(await raiseQuakes())];
    return alerts.own;
  });
  await api.stores.database.query(
    `UPDATE channels SET failing_since = now(), failure = 'canary-failure' WHERE id = 'canary-hook';
     DELETE FROM proofs;
     INSERT INTO proofs (link, failure, looked_at) VALUES ('channels', 'canary-hook: canary-failure', now() + interval '1 hour')`,
  );
  valueOf(await changeTrackRecordSettings(api.stores, ADMIN, { public: true }));
  await updateTrackRecord(api.stores.database, new DataCentreClients(), new AbortController().signal);
  targets = await seedTargets(platform, admins, alerts);
  callers = await createCallers(platform);
  operations = await loadOperations(api);
  startPreviews();
}

/** Only this part of a notifier runs, because a whole one would write rows during the sweep. */
function startPreviews(): void {
  const { database, redis, log, server } = platform.api.stores;
  const { keyRing } = platform.notifying;
  const directory = new RoutingDirectory(redis, keyRing, log, () => undefined);
  const registry = new NotifierRegistryCache(redis, log);
  const maps = new AlertMapCache(() => Promise.resolve(undefined), 0);
  const context = { database, redis, log, keyRing, directory, registry, maps, publicUrl: platform.api.url };
  const previews = answerPreviews(context, server.url);
  platform.own({ [Symbol.asyncDispose]: () => Promise.resolve(previews[Symbol.dispose]()) });
}

before(openSeededPlatform);
after(async () => await platform[Symbol.asyncDispose]());

const raiseQuakes = async () => [await raiseQuake(platform), await raiseQuake(platform, { origin: PLACES.south })];
const requestsOf = (operation: Operation) => generateRequests(operation, targets, platform.hooks.url);
const withMethod = (...methods: string[]) =>
  methods.flatMap((each) => operations.filter(({ method }) => method === each));

/** The text includes the headers, and the result of a job that the request started. */
async function send({ token }: Caller, method: string, { path, body }: GeneratedRequest) {
  const options = token === undefined ? {} : { token };
  const reply = await platform.api.ask(method, path, { ...options, body });
  const parts: unknown[] = [[...reply.headers], reply.body];
  if (reply.status === 202 && 'kind' in { ...reply.body }) {
    await eventually(async () => {
      const job = await platform.api.ask('GET', `/v1/jobs/${String(reply.body['id'])}`, options);
      assert.match(String(job.body['state']), /done|failed/);
      parts.push(job.body);
    });
  }
  return { status: reply.status, text: JSON.stringify(parts) };
}

/** The status with which the declaration alone refuses a caller. */
function declaredRefusal({ 'x-role': needs, 'x-scope': scope }: Operation, { role }: Caller): number | undefined {
  if (scope === 'gateway') return 401;
  if (needs === undefined) return undefined;
  if (role === undefined) return 401;
  return scope === 'global' || !hasRole({ role }, needs) ? 403 : undefined;
}

/** Calls an operation in every generated way as every caller, and returns the violations. */
async function sweep(operation: Operation, requests: readonly GeneratedRequest[]): Promise<readonly string[]> {
  const { name, method, 'x-scope': scope } = operation;
  const violations: string[] = [];
  let isReached = scope === 'global' || scope === 'gateway';
  for (const caller of callers) {
    const refusal = declaredRefusal(operation, caller);
    for (const request of requests.slice(refusal === undefined ? 0 : -1)) {
      const { status, text } = await send(caller, method, request);
      const report = (what: string) => violations.push(`${caller.name}: ${method} ${request.path}: ${what}`);
      const sent = request.body?.replace(/"content":"(.*?)"/, (_, file: string) => atob(file));
      const known = `${request.path} ${sent} ${/^GET \/v1\/public(\/|$)/.test(name) ? PUBLISHED : ''}`;
      for (const marker of findMarkers(text, known)) report(`reveals ${marker}`);
      const isOffLimits = request.target === 'foreign' || (request.target === 'shared' && method !== 'GET');
      if (status >= 500 || status === 429 || status !== (refusal ?? status) || (isOffLimits && status < 400))
        report(`status ${status}`);
      // Public operations get made-up codes: it is enough that they pass validation.
      const isHandled =
        scope === 'public' ? ![400, 422].includes(status) : status < 300 || status === CASES[name]?.right.status;
      isReached ||= refusal === undefined && isHandled;
    }
    if (name.startsWith('DELETE /v1/sessions') && caller.handle !== undefined)
      caller.token = await signInAgain(platform.api, caller.handle);
  }
  return isReached ? violations : [...violations, `${name}: no request succeeded, so it is not tested`];
}

test('control: the same requests show a global admin every marker except stored credentials', async () => {
  const found = new Set<string>();
  for (const operation of withMethod('GET')) {
    for (const request of requestsOf(operation)) {
      const { text } = await send(root, 'GET', request);
      for (const marker of findMarkers(text, request.path)) found.add(marker.replace('canary-', ''));
    }
  }
  const planted = [
    ...['device', 'home', 'site', 'owner', 'tag', 'metric', '16.8374', '-99.8631', 'zone', 'rule', 'comment', 'file'],
    ...['account', 'person', 'address', 'token', 'siren', 'hook', 'failure', 'route', 'own-route', 'drill'],
  ];
  assert.deepEqual(
    [...planted, 'password', 'bearer'].filter((marker) => !found.has(marker)),
    ['password', 'bearer'],
  );
});

test("operations on the caller's own account and sessions declare the scope self", () => {
  const own = operations.filter(({ name }) => / \/v1\/me\b|^(GET|DELETE) \/v1\/sessions(?!\/ways)/.test(name));
  assert.ok(own.length > 10);
  assert.deepEqual(
    own.filter((each) => each['x-scope'] !== 'self').map(({ name }) => name),
    [],
  );
});

/** Sweeps the operations in an order in which none spoils another, and also reports changed rows outside `north`. */
async function sweepAll(
  requestsFor: typeof requestsOf,
  isIncluded: (operation: Operation) => boolean = () => true,
): Promise<readonly string[]> {
  const snapshot = async () => await snapshotOutside(platform.api.stores.database, targets);
  const original = await snapshot();
  const writes = withMethod('POST', 'PUT', 'PATCH');
  // Whatever ends a resource comes last, and children before their parents.
  const endings = [
    // A unit correction would archive the metric between its new meter and the withdrawal.
    ...writes.filter(({ path }) => path.endsWith('/restarts')),
    ...withMethod('DELETE').sort((a, b) => b.path.length - a.path.length),
    // A new password ends the account's other sessions.
    ...writes.filter(({ path }) => /\/(cancellation|password)$/.test(path)),
  ];
  // Reads follow the writes, so that they also show any access that a write has gained.
  const ordered = [...writes.filter((each) => !endings.includes(each)), ...withMethod('GET'), ...endings];
  assert.equal(ordered.length, operations.length);
  const violations: string[] = [];
  for (const operation of ordered.filter(isIncluded))
    violations.push(...(await sweep(operation, requestsFor(operation))));
  const current = await snapshot();
  violations.push(
    ...original.filter((row) => !current.includes(row)).map((row) => `changed or deleted: ${row}`),
    ...current.filter((row) => !original.includes(row)).map((row) => `written: ${row}`),
  );
  return [...new Set(violations)];
}

test('no operation reveals or changes anything outside the zone', async () => {
  assert.deepEqual(await sweepAll(requestsOf), []);
});

test('an earthquake looks the same wherever a foreign witness is, and whatever it measured', async () => {
  const { api, notifying } = platform;
  const token = await signInAgain(api, 'north-admin');
  const atUs = Math.floor(Date.now() / 1000) * 1e6;
  const observe = async (foreign: { distanceM: number; afterUs: number; peak: number }) => {
    const { alert_id: id } = await notifying.tell('raised', {
      rule: 'quake',
      rule_kind: 'quorum',
      subject: `quake-${foreign.distanceM}`,
      headline: 'Earthquake',
      at_us: atUs,
      zones: ['north', 'south'],
      position: PLACES.south,
      evidence: {
        rule_version: 1,
        limit: 2,
        measure: 2,
        origin: { ...PLACES.south, depth_m: 10_000, time_us: atUs, error_m: 5000 },
        readings: [
          { device: 'north-1', metric: 'x', time_us: atUs + 1e6, value: 11 },
          { device: 'canary-device', metric: 'x', time_us: atUs + foreign.afterUs, value: foreign.peak },
        ],
      },
    });
    const get = async (path: string) => (await api.ask('GET', `/v1/alerts${path}`, { token })).body;
    await get(`/${id}`);
    const noVote = { reason: 'clock', since: new Date(foreign.afterUs).toISOString(), behind_ms: foreign.afterUs };
    await api.stores.database.query(
      `WITH delayed AS (UPDATE alerts SET delay = $4 WHERE id = $1)
       INSERT INTO alert_witnesses (alert_id, device_id, distance_m, no_vote)
       VALUES ($1, 'north-1', 20000, NULL), ($1, 'canary-device', $2, NULL), ($1, 'south-1', $2, $3)`,
      [id, foreign.distanceM, noVote, { devices: ['north-1'], s: foreign.afterUs / 1e6 }],
    );
    const details = await get(`/${id}`);
    assert.equal((details['witnesses'] as unknown[]).length, 3);
    const listed = ((await get('?rule=quake'))['items'] as { id: string }[]).find((each) => each.id === id);
    return JSON.stringify([details, listed, await get(`/${id}/waveforms`)], undefined, 1)
      .replaceAll(id, 'id')
      .replaceAll(/"(raised|updated|decided)_at": ".*"/g, 'wall clock');
  };
  assert.equal(
    await observe({ distanceM: 14_321, afterUs: 2_812_000, peak: 12.5 }),
    await observe({ distanceM: 23_456, afterUs: 3_245_000, peak: 17.5 }),
  );
});

test('coverage is computed from rounded positions of foreign devices', async () => {
  const { database, redis } = platform.api.stores;
  const positionFor = async (zones: string[] | null) => {
    const voters = await loadCoverageStations({ database, redis, contacts: new PresenceReader(redis) }, ['x'], zones);
    return voters.find(({ device }) => device === 'canary-device')?.position;
  };
  assert.deepEqual(await positionFor(['north']), { lat: 16.8, lon: -99.9 });
  assert.deepEqual(await positionFor(null), MARKED_POSITION);
});

test('no stream accepts an API token', async () => {
  const { api, broadcasterUrl } = platform;
  const socketAt = (url: string) => `${url.replace('http', 'ws')}/ws/alerts`;
  const apiTokens = callers.flatMap(({ handle, token }) => (handle === undefined ? (token ?? []) : []));
  assert.equal(apiTokens.length, 3);
  for (const token of apiTokens) {
    assert.equal((await api.ask('POST', '/v1/sessions/alerts-token', { token })).status, 403);
    const protocols = [ALERT_STREAM_SUBPROTOCOL, `bearer.${token}`];
    await assert.rejects(openSubscriber(socketAt(api.url), protocols), /401/);
    // The broadcaster checks a token after the upgrade.
    using socket = await openSubscriber(socketAt(broadcasterUrl), protocols);
    socket.say({ type: 'subscribe', filters: ALL });
    await socket.told('error');
    assert.deepEqual([await socket.closed, socket.frames], [1008, []]);
    for (const path of ['alerts/stream', 'v1/alerts/active', 'v1/alerts/feed.atom']) {
      const response = await fetch(`${broadcasterUrl}/${path}`, { headers: { authorization: `Bearer ${token}` } });
      await response.body?.cancel();
      assert.equal(response.status, 401, path);
    }
  }
});

test('no stream, feed or CAP message reveals anything outside the zone', async () => {
  const listeners = callers.filter(({ handle, token }) => token === undefined || handle?.startsWith('north-'));
  const [control, ...others] = await Promise.all(
    [root, ...listeners].map(async ({ token }) => await listen(platform, token)),
  );
  const alerts = [...(targets['alerts']?.foreign ?? []), ...(await raiseQuakes())];
  const leaks: string[] = [];
  for (const [index, collect] of others.entries()) {
    for (const [source, text] of await collect(alerts)) {
      leaks.push(...findMarkers(text).map((marker) => `${listeners[index]?.name}: ${source}: ${marker}`));
    }
  }
  const everything = await control?.(alerts);
  assert.deepEqual(leaks, []);
  for (const source of ['socket', 'relay', 'events', 'active', 'feed.atom', `${alerts[0]}/cap`]) {
    assert.match(everything?.get(source) ?? '', /canary-device/, `control: ${source}`);
  }
});

test('no email or webhook reveals anything outside the zone', async () => {
  await platform.deliver(raiseQuakes);
  const { sharedMail, northMail, hooks } = platform;
  const textOf = (mail: ReceivedMail) => [mail.headers, partOf(mail, 'text/plain'), partOf(mail, 'text/html')].join();
  const mailsTo = (name: string) =>
    sharedMail.mails
      .filter(({ recipients }) => recipients.includes(`${name}@example.org`))
      .map(textOf)
      .join();
  const postsTo = (id: string) =>
    hooks.posts
      .filter(({ path }) => path.startsWith(`/${id}`))
      .map(({ headers, body }) => JSON.stringify([headers, body.toString()]))
      .join();
  const received = {
    account: mailsTo('northerner'),
    mailServer: northMail.mails.map(textOf).join(),
    webhook: postsTo('north-'),
    subscriber: mailsTo('subscriber'),
  };
  for (const [who, text] of Object.entries(received)) {
    assert.match(text, /Earthquake/, who);
    assert.deepEqual({ who, markers: findMarkers(text, who === 'subscriber' ? PUBLISHED : '') }, { who, markers: [] });
  }
  assert.doesNotMatch(received.mailServer, /#welcome=|subscriber@/);
  assert.match(mailsTo('root'), /canary-home/, 'control');
  assert.match(postsTo('siren'), /canary-bearer.*canary-device/, 'control');
});

/** Starts again, because the sweep has deleted what `north` owned. Each zone becomes a site with the same devices. */
async function reopenWithSites(): Promise<void> {
  await platform[Symbol.asyncDispose]();
  await openSeededPlatform();
  await platform.api.stores.database.query(
    `UPDATE registry_state SET version = version + 1;
     UPDATE devices d SET site = z.name, registry_version = (SELECT version FROM registry_state)
     FROM zones z WHERE ST_Covers(z.area, d.position::geometry);
     UPDATE zones SET is_site = true, area = ST_GeomFromText('MULTIPOLYGON EMPTY', 4326)`,
  );
}

test("streams, routes and channels of a site get only its devices' alerts, and an active alert follows a move", async () => {
  await reopenWithSites();
  const { api, hooks, succeed } = platform;
  const { database, redis, log } = api.stores;
  const region = ObservedRegion.reopen(api.stores);
  await new Registry(database).applyRules([
    thresholdRule({ id: 'damp', status: 'Actual', scope: { metrics: ['damp'] } }),
  ]);
  await region.project();
  const [north, south] = [await signInAgain(api, 'north-admin'), await signInAgain(api, 'canary-account')];
  const listeners = [await listen(platform, north), await listen(platform, south)];
  const raise = async (device: string): Promise<string> => {
    await region.send({ device, readings: [numberReading('damp', Date.now() * 1000, 20)] });
    const raised = (await readTransitions(redis)).find(
      ({ transition }) => transition.rule === 'damp' && transition.subject === device,
    );
    return raised?.transition.alert_id ?? assert.fail(`${device} raised no alert`);
  };
  let alerts: readonly string[] = [];
  const foundIn = (text = '') => alerts.map((id) => text.includes(id));
  await platform.deliver(async () => (alerts = [await raise('north-1'), await raise('south-1')]));
  const postsTo = (id: string) =>
    hooks.posts.flatMap(({ path, body }) => (path.startsWith(`/${id}`) ? body.toString() : [])).join();
  assert.deepEqual(foundIn(postsTo('north-hook')), [true, false], "a site's channel");
  assert.deepEqual(foundIn(postsTo('canary-siren')), [false, true], 'a route for a site, on a shared channel');
  // Both sites get this alert, after which a stream has all earlier ones.
  const last = await raiseQuake(platform);
  for (const [index, collect] of listeners.entries()) {
    const texts = await collect([last]);
    for (const source of ['socket', 'relay', 'events', 'active'])
      assert.deepEqual(foundIn(texts.get(source)), [index === 0, index === 1], source);
  }

  const moveTo = async (site: string): Promise<void> => {
    await succeed(root.token ?? '', 'PATCH /v1/devices/north-1', { site });
    await region.project();
    const { view: registry } = createDetecting({ reader: redis, redis });
    const zones = new WarnedZoneResolver(redis, registry, log);
    await new AlertFollower({ redis, registry, alerts: new AlertLog(redis), zones }).pass();
  };
  const activeFor = async (session: string) => {
    const { token } = await succeed(session, 'POST /v1/sessions/alerts-token');
    const headers = { authorization: `Bearer ${String(token)}` };
    return foundIn(await (await fetch(`${platform.broadcasterUrl}/v1/alerts/active`, { headers })).text());
  };
  await moveTo('canary-zone');
  await eventually(async () => {
    assert.deepEqual(await activeFor(north), [false, false]);
    assert.deepEqual(await activeFor(south), [true, true]);
    await succeed(south, `GET /v1/alerts/${alerts[0]}`);
  });
  await moveTo('The north');
  // Detection may have cleared the seeded alert, because no reading exceeds its limit. The sweep needs an active one.
  const own = [...(targets['alerts']?.own ?? []), ...alerts.slice(0, 1)];
  targets = { ...targets, alerts: { ...targets['alerts'], own } };
});

test('no operation reveals or changes anything outside the site', async () => {
  // Real alerts have ended the drills.
  await platform.api.stores.database.query(`UPDATE drills SET ends_at = now() + interval '1 hour', ended_by = NULL`);
  // The sweep of the zone has tested the roles.
  callers = callers.filter(({ name }) => name === 'north-admin' || name === 'operate token');
  const placing = ['POST /v1/devices', 'PATCH /v1/devices/{id}', 'POST /v1/enrolment-tokens'];
  const withSites = (operation: Operation) => {
    const requests = requestsOf(operation);
    if (!placing.includes(operation.name)) return requests;
    const placed = ['canary-zone', 'The north'].flatMap((site) =>
      requests.map((request) => ({ ...request, body: request.body?.replace(/}$/, `,"site":"${site}"}`) })),
    );
    return [...requests, ...placed];
  };
  assert.deepEqual(
    await sweepAll(withSites, (operation) => operation['x-scope'] === 'zone'),
    // The admin of a site has no area to draw in, and cannot delete the site.
    ['POST /v1/zones/imports', 'PUT /v1/zones/{id}', 'DELETE /v1/zones/{id}'].map(
      (name) => `${name}: no request succeeded, so it is not tested`,
    ),
  );
});
