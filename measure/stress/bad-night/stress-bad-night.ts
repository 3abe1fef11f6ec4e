import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import { z } from 'zod';
import { sortForHome } from '../../../console/pages/overview/urgency.ts';
import { parseTransition } from '../../../contracts/alerts/alert-transition.ts';
import { alertsSchema } from '../../../contracts/api/alerts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { SERVICE_NAMES } from '../../../contracts/services.ts';
import { registerDevices } from '../../../control/fleet/devices/register-devices.ts';
import { installEnvironment } from '../../../scripts/test/other-installations.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import type { MeasurementContext } from '../../../testbed/report/run-measurement.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { settleAll, type Stack } from '../../../testbed/stack/stack.ts';
import { startBenchApi, type BenchApi } from '../../bench/bench-api.ts';
import { openBenchStack } from '../../bench/bench-stack.ts';
import { findCompiledTree, resolveReleaseOption } from '../../bench/find-compiled-tree.ts';
import { WebhookReceiver } from '../webhook-receiver.ts';
import { createDevices, CROSSINGS, NIGHT, playDevice, SITES, waitUntilSecond, type NightDevice } from './night.ts';
import { openPhone, type PhoneMessage } from './phone.ts';

const MAX_MESSAGES = 14;
const MAX_LEAK_MS = 5000;
const OFFLINE_AFTER_S = 45;
const ESCALATION_AFTER_S = 60;
const SHORTER_WINDOWS = { TELLTALE_WORKER_RECURRENCE_WINDOW_S: '60', TELLTALE_NOTIFIER_OUTAGE_SETTLE_S: '45' };
/** For the registry and the routes to reach the services. */
const WARM_UP_MS = 5000;

const postSchema = z.object({ data: z.object({ alert: z.object({ id: z.string(), version: z.int() }) }) });

interface BadNightOptions {
  readonly ntfy?: string | undefined;
  readonly release?: string | undefined;
}

/** A power cut, a dead freezer, a wavering humidity, a leak and a restart, as one phone receives them. */
export async function runBadNightStress({ ntfy, release }: BadNightOptions, context: MeasurementContext) {
  const { progress, stop } = context;
  const tree = release === undefined ? undefined : findCompiledTree(await resolveReleaseOption(release));
  await using phone = await openPhone(ntfy ?? join(await installEnvironment('peers', stop), 'bin/ntfy'));
  const posted = new Set<string>();
  await using webhook = new WebhookReceiver((_id, body) => {
    const { id, version } = postSchema.parse(JSON.parse(body)).data.alert;
    posted.add(`${id}/${version}`);
  });
  await webhook.start();
  // A release rejects settings that it does not know.
  const env = { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1', ...(tree === undefined && SHORTER_WINDOWS) };
  await using stack = await openBenchStack(context, {
    tree,
    env,
    services: SERVICE_NAMES.filter((name) => name !== 'api'),
  });
  const api = await startBenchApi(stack, {}, 'admin');
  const devices = createDevices();
  await setUp(stack, api, devices.all, { phone: phone.url, webhook: webhook.url });

  // Each device waits on the signal.
  setMaxListeners(0, stop);
  const clock = { startMs: Date.now() + WARM_UP_MS, stop };
  const leading: (string | undefined)[] = [];
  const lookAtHome = async (atS: number): Promise<void> => {
    await waitUntilSecond(clock, atS);
    if (tree === undefined) leading.push(await loadLeadingDevice(api));
  };
  const operate = async (): Promise<void> => {
    await lookAtHome(NIGHT.leakS + MAX_LEAK_MS / 1000);
    await waitUntilSecond(clock, NIGHT.restartS);
    progress('Telltale restarts');
    await settleAll(SERVICE_NAMES.map((name) => stack.service(name).stop()));
    await settleAll(SERVICE_NAMES.map((name) => stack.service(name).start()));
    await lookAtHome(NIGHT.powerOnS);
    await lookAtHome(NIGHT.endS);
  };
  progress(`the night lasts ${NIGHT.endS} s`);
  await Promise.all([operate(), ...devices.all.map((device) => playDevice(device, stack.ports.ingest, clock))]);

  const entries = await stack.redis.xrange(redisKeys.alerts, '-', '+');
  const transitions = entries.flatMap(([, [, json = '']]) => parseTransition(json) ?? []);
  const messages = phone.messages.map((message) => ({ ...message, atMs: message.atMs - clock.startMs }));
  const leakMs = messages.find(({ title, text }) => (title + text).includes(devices.leak.name))?.atMs;
  const fields = {
    messages: messages.length,
    leak_ms: leakMs === undefined ? null : leakMs - NIGHT.leakS * 1000,
    crossings: transitions.filter(({ kind, subject }) => kind === 'raised' && subject === devices.humidity.signer.id)
      .length,
    transitions: transitions.length,
    webhook_missed: transitions.filter(({ alert_id: id, version }) => !posted.has(`${id}/${version}`)).length,
    phone: messages.map(({ atMs, title, text }) => ({ at_s: Math.round(atMs / 1000), title, text })),
  };
  const lines = fields.phone.map(({ at_s: atS, title, text }) => `${atS} s: ${title}\n${text.replace(/^/gm, '    ')}`);
  const isValid = { crossings: { atLeast: CROSSINGS, atMost: CROSSINGS } };
  if (tree !== undefined)
    return withClasses(
      { fields, lines },
      { correctness: isValid, information: { messages: {}, leak_ms: {}, webhook_missed: {} } },
    );
  const problems = [
    ...unless(
      leading.every((name) => name === devices.leak.name),
      `Home was led by ${leading.join(', then ')}`,
    ),
    ...checkMessages(messages, devices.freezer.name, devices.humidity.name),
  ];
  const limits = {
    messages: { atMost: MAX_MESSAGES },
    leak_ms: { atMost: MAX_LEAK_MS },
    webhook_missed: { atMost: 0 },
  };
  return withClasses({ fields, lines, problems }, { correctness: { ...isValid, ...limits } });
}

/** The phone is set up as by the console's "Add a phone", with an escalation step to itself. */
async function setUp(
  stack: Stack,
  api: BenchApi,
  devices: readonly NightDevice[],
  urls: Record<'phone' | 'webhook', string>,
) {
  for (const name of SITES) await api.send('PUT', `/v1/sites/${name.toLowerCase()}`, { name });
  const registrations = devices.map(({ signer, name, site }) => ({ ...signer.registration(), name, site }));
  valueOf(await registerDevices(stack, ADMIN, registrations));
  // Learning the intervals would take longer than the night.
  for (const { signer, intervalS } of devices)
    await api.send('PATCH', `/v1/devices/${signer.id}`, { report_interval_s: intervalS });
  const phone = { id: 'phone', name: 'Phone', kind: 'webhook', preset: 'ntfy', url: urls.phone, health_notices: true };
  await api.send('POST', '/v1/channels', phone);
  const escalation = [{ after_s: ESCALATION_AFTER_S, channels: ['phone'] }];
  await api.send('POST', '/v1/routes', { id: 'phone', channels: ['phone'], acknowledge_by_link: true, escalation });
  await api.send('POST', '/v1/channels', { id: 'program', name: 'Program', kind: 'webhook', url: urls.webhook });
  await api.send('POST', '/v1/routes', { id: 'program', channels: ['program'] });
  await api.send('PUT', '/v1/limits', { metric: 'temperature', above: 8, unit: 'Cel' });
  await api.send('PUT', '/v1/limits', { metric: 'humidity', above: 70, unit: '%RH' });
  await api.send('PUT', '/v1/limits', { metric: 'leak', state: 'on' });
  await api.send('PUT', '/v1/limits', { offline: true, duration_s: OFFLINE_AFTER_S });
}

/** The name of the device on Home's first card. */
async function loadLeadingDevice(api: BenchApi): Promise<string | undefined> {
  const { items } = alertsSchema.parse(await api.get('/v1/alerts?state=active&group=cause'));
  return sortForHome(items, Date.now())[0]?.device?.name;
}

function checkMessages(messages: readonly PhoneMessage[], freezer: string, humidity: string): Report['problems'] {
  const about = (name: string) => messages.filter(({ title }) => title.includes(name));
  const isEscalation = ({ title }: PhoneMessage): boolean => title.startsWith('Unacknowledged');
  const outageEnd = messages.find(({ title }) => title.includes('of 30 back'));
  const hasHumidityEnded = about(humidity).at(-1)?.text.includes(`${CROSSINGS} times; back`) === true;
  return [
    ...unless(outageEnd?.text.includes(freezer) === true, "the outage's all-clear does not name the freezer"),
    ...unless(
      about(freezer).some((message) => !isEscalation(message)),
      'the freezer got no alert of its own',
    ),
    ...unless(about(freezer).some(isEscalation), 'the freezer did not escalate'),
    ...unless(about(humidity).some(isEscalation), 'the humidity did not escalate'),
    ...unless(hasHumidityEnded, "the humidity's end was not announced"),
  ];
}
