import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { gatewayDetailsSchema } from '../../../contracts/api/gateways.ts';
import { planRollback } from '../../../cli/system/migrations/plan-rollback.ts';
import { ROLLBACK_TARGETS } from '../../../platform/postgres/rollback-target.ts';
import type { QueueEntry } from '../../../services/gateway/queue/entry.ts';
import { fingerprint } from '../../../services/gateway/sources/names.ts';
import { GatewayClient, heardSensor } from '../../support/gateway-client.ts';
import { openInProcessGateway } from '../../support/in-process-gateway.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { seededRandom } from '../../support/seeded.ts';
import { startRegistryWorker } from '../../support/registry-worker.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';

let api: RunningApi;
let worker: AsyncDisposable;
let token: string;

before(async () => {
  api = await openApi();
  await api.stores.redis.xgroup('CREATE', redisKeys.requests, consumerGroups.executeRequests, '0', 'MKSTREAM');
  worker = startRegistryWorker(api.stores);
  token = await api.signInAs({ handle: 'admin', role: 'admin' });
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const ask = (method: string, path: string, body?: object) => api.ask(method, path, { token, body });
async function post(path: string, body?: object): Promise<void> {
  const reply = await ask('POST', path, body);
  assert.ok(reply.status < 300, `${path}: ${JSON.stringify(reply.body)}`);
}
const detailsOf = async (id: string) => gatewayDetailsSchema.parse((await ask('GET', `/v1/gateways/${id}`)).body);

/** The names of each group give the same id when forbidden characters become `-`. */
const NAMES = ['a-b', 'a+b', 'a&b', 'aéb', 'room-冷蔵', 'room-冷凍', 'room---', 'x~1', 'x*1'];
const FIELDS = ['t-x', 't+x', 't&x', 'v冷蔵', 'v冷凍', 'v--', 'температура'];
const FORMATS = ['json', 'lines', 'discovery'] as const;
const STEPS = 70;

const pick = <Item>(items: readonly Item[]): Item | undefined => items[Math.floor(seededRandom() * items.length)];
const shuffled = <Item>(items: readonly Item[]): Item[] =>
  items
    .map((item) => [seededRandom(), item] as const)
    .sort(([one], [other]) => one - other)
    .map(([, item]) => item);

/** Each value says which sensor and field it comes from. */
const encode = (sensor: number, field: number, count: number): number => sensor * 1e6 + field * 1e4 + count;
const sensorOf = (value: unknown): number => Math.floor(Number(value) / 1e6);
const fieldOf = (value: unknown): number => Math.floor(Number(value) / 1e4) % 100;

class Site {
  /** By device, the sensor that the user has given it. */
  readonly devices = new Map<string, number>();
  readonly done = new Map<string, number>();
  readonly #run: string;
  readonly #formats = NAMES.map(() => pick(FORMATS));
  /** By device, sensor and metric; and by device, sensor and field. */
  readonly #fields = new Map<string, number>();
  readonly #metrics = new Map<string, string>();
  readonly #unstored: (readonly [device: string, metric: string])[] = [];
  readonly #used = new Set<number>();
  #count = 0;
  #readings = 0;
  #id = '';
  #client!: GatewayClient;
  #gateway!: ReturnType<typeof openInProcessGateway>;

  constructor(run: string) {
    this.#run = run;
  }

  send(sensor = Math.floor(seededRandom() * NAMES.length)): void {
    const name = `${this.#run}${NAMES[sensor]}`;
    const fields = shuffled([...FIELDS.entries()]).slice(0, 3);
    this.#count += 1;
    const values = fields.map(([index, field]) => [field, encode(sensor, index, this.#count)] as const);
    const before = this.#readings;
    const format = this.#formats[sensor];
    if (format === 'json')
      this.#gateway.send(`/sensors/${encodeURIComponent(name)}`, JSON.stringify(Object.fromEntries(values)));
    else if (format === 'lines')
      this.#gateway.send('/write', `m,device=${name} ${values.map((each) => each.join('=')).join()}`);
    else {
      const components = shuffled([...FIELDS.entries()]).map(([index, field]) => [
        field,
        { p: 'sensor', uniq_id: `${sensor}-${index}`, stat_t: `state/${sensor}/${index}` },
      ]);
      const config = { dev: { ids: name }, cmps: Object.fromEntries(components) as unknown };
      this.#gateway.send(`homeassistant/device/${sensor}/config`, JSON.stringify(config));
      for (const [, value] of values) this.#gateway.send(`state/${sensor}/${fieldOf(value)}`, `${value}`);
    }
    const isAdopted = [...this.devices.values()].includes(sensor);
    if (this.#isSettled) assert.equal(this.#readings - before, isAdopted ? 3 : 0, `readings of ${name}`);
  }

  #isSettled = true;

  async sync(): Promise<void> {
    // The second round reports the origins of what the first has brought, and follows the stored metrics.
    for (const _round of [1, 2]) {
      for (const [device, metric] of this.#unstored.splice(0))
        await api.stores.database.query(
          `INSERT INTO metrics (device_id, metric_id, name) SELECT $1, count(*) + 1, $2 FROM metrics WHERE device_id = $1
           ON CONFLICT DO NOTHING`,
          [device, metric],
        );
      await this.#gateway.sync();
    }
  }

  /** The gateway may hear a rival between the listing and the adoption. */
  async adopt(): Promise<void> {
    const waiting = await this.#pickWaiting();
    if (waiting === undefined) return;
    const device = `${this.#run}device-${this.devices.size}`;
    this.send();
    await post(`/v1/gateways/${this.#id}/adoptions`, { sensor: waiting.id, device });
    await this.#assign(device, waiting.sensor, 'adopt');
  }

  async replaceSensor(): Promise<void> {
    const device = pick([...this.devices.keys()]);
    const waiting = await this.#pickWaiting();
    if (device === undefined || waiting === undefined) return;
    await post(`/v1/gateways/${this.#id}/adoptions`, { sensor: waiting.id, device, resume: true });
    await this.#assign(device, waiting.sensor, 'replace');
  }

  async restart(): Promise<void> {
    const stale = this.#gateway.save();
    this.#sendFromAll();
    await this.sync();
    const saved = this.#gateway.save();
    const kept = pick([saved, { ...saved, snapshot: stale.snapshot }, { adopted: saved.adopted }, {}]) ?? {};
    this.#open(kept);
    this.#isSettled = 'adopted' in kept;
    this.#sendFromAll();
    await this.sync();
    this.#isSettled = true;
  }

  async replaceGateway(): Promise<void> {
    if (this.#id !== '') {
      await this.sync();
      await ask('DELETE', `/v1/gateways/${this.#id}`);
    }
    this.#id = `${this.#run}${(this.#count += 1)}`;
    this.#client = await GatewayClient.enrol(api, this.#id);
    this.#open({});
    this.#isSettled = false;
    // Some sensors are resumed in their sleep, and the others once they are heard.
    for (const share of [0.5, 1]) {
      this.#sendFromAll(share);
      await this.sync();
      for (const { sensor, resumes } of (await detailsOf(this.#id)).sensors)
        if (resumes?.startsWith(this.#run) === true)
          await post(`/v1/gateways/${this.#id}/adoptions`, { sensor, resume: true });
      await this.sync();
    }
    this.#isSettled = true;
    this.#sendFromAll();
  }

  #sendFromAll(share = 1): void {
    for (const sensor of shuffled([...NAMES.keys()])) if (seededRandom() < share) this.send(sensor);
  }

  async #pickWaiting() {
    await this.sync();
    const { sensors } = await detailsOf(this.#id);
    const heard = sensors.flatMap(({ sensor: id, values: [first] }) =>
      first === undefined ? [] : { id, sensor: sensorOf(first.value) },
    );
    return pick(heard.filter(({ sensor }) => !this.#used.has(sensor)));
  }

  async #assign(device: string, sensor: number, action: string): Promise<void> {
    this.devices.set(device, sensor);
    this.#used.add(sensor);
    this.done.set(action, (this.done.get(action) ?? 0) + 1);
    await this.sync();
  }

  #open(saved: Parameters<typeof openInProcessGateway>[1]): void {
    this.#gateway = openInProcessGateway(this.#client, saved, (entry) => this.#check(entry));
  }

  #check({ device, series }: QueueEntry): void {
    for (const each of series) {
      const value = 'v' in each ? each.v : undefined;
      const sensor = sensorOf(value);
      const field = fieldOf(value);
      const what = `${FIELDS[field]} of ${NAMES[sensor]} (${this.#formats[sensor]}) as ${device} ${each.n}`;
      assert.equal(sensor, this.devices.get(device), what);
      const metricKey = `${device} ${sensor} ${each.n}`;
      const fieldKey = `${device} ${sensor} ${field}`;
      if (!this.#fields.has(metricKey)) this.#unstored.push([device, each.n]);
      assert.equal(this.#fields.get(metricKey) ?? field, field, `another field's series: ${what}`);
      assert.equal(this.#metrics.get(fieldKey) ?? each.n, each.n, `a second series: ${what}`);
      this.#fields.set(metricKey, field);
      this.#metrics.set(fieldKey, each.n);
      this.#readings += 1;
    }
  }
}

test("no reading lands in another sensor's series, through restarts and replaced gateways and sensors", async () => {
  const done = new Set<string>();
  for (const run of ['p', 'q']) {
    const site = new Site(run);
    await site.replaceGateway();
    const actions = [
      ...Array.from({ length: 6 }, () => () => Promise.resolve(site.send())),
      () => site.adopt(),
      () => site.adopt(),
      () => site.restart(),
      () => site.replaceSensor(),
      () => site.replaceGateway(),
    ];
    for (let step = 0; step < STEPS; step += 1) await pick(actions)?.();
    for (const action of site.done.keys()) done.add(action);
  }
  assert.deepEqual([...done].sort(), ['adopt', 'replace']);
});

test('where adoptions of release 0.7.0 leave a doubt, a new gateway resumes only the device that is named', async () => {
  const hashed = (name: string) => {
    const origin = fingerprint(name);
    const plain = name.replace(/\P{ASCII}/gu, '-');
    return heardSensor(`${plain}-${origin.slice(0, 8)}`, { origin, plain_id: plain });
  };
  const [fridge, freezer, kitchen] = [hashed('old-冷蔵'), hashed('old-冷凍'), hashed('Küche')];
  const old = await GatewayClient.enrol(api, 'old');
  const ids = { fridge: 'old---', freezer: freezer.sensor, kitchen: 'K-che' };
  await old.announce(...Object.values(ids).map((id) => heardSensor(id)));
  for (const [device, sensor] of Object.entries(ids)) await post('/v1/gateways/old/adoptions', { sensor, device });
  await ask('DELETE', '/v1/gateways/old');
  await (await GatewayClient.enrol(api, 'new')).announce(fridge, freezer, kitchen);
  const { sensors } = await detailsOf('new');
  assert.deepEqual(
    sensors.slice(0, 3).map(({ resumes }) => resumes),
    [null, 'freezer', 'kitchen'],
  );
  const refused = await ask('POST', '/v1/gateways/new/adoptions', { sensor: fridge.sensor, resume: true });
  assert.match(String(refused.body['detail']), /device is needed, because fridge had either/);
  await post('/v1/gateways/new/adoptions', { sensor: fridge.sensor, device: 'fridge', resume: true });
  assert.equal((await detailsOf('new')).adopted[0]?.device, 'fridge');
});

test('a mapping that keeps or ignores a text blocks a rollback, and one with only states does not', async () => {
  await (await GatewayClient.enrol(api, 'texts')).announce(heardSensor('ups', { source: 'flat-json' }));
  const fields = { a: ['a', 'text'], b: ['b', 'on=x,off=y, Ignore=z'], c: ['c', 'on=ignore,off=y'] };
  await post('/v1/gateways/texts/adoptions', { sensor: 'ups', fields });
  const { blockers } = await planRollback(api.stores.database, ROLLBACK_TARGETS[0]);
  assert.deepEqual(
    blockers.map(({ object }) => object),
    ['the field a of ups', 'the field b of ups'],
  );
});
