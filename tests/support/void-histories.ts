/** Plays voids, calibrations and late uploads in any order, and compares every reader with a list of readings. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { Pool } from 'pg';
import { readingsResponseSchema } from '../../contracts/api/devices.ts';
import { reportSchema } from '../../contracts/api/records.ts';
import { addedVoidSchema } from '../../contracts/api/voids.ts';
import { digestFigures } from '../../control/fleet/records/reviews.ts';
import { loadSeriesAs } from '../../control/fleet/readings/series-views.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../core/time/units.ts';
import { readSeriesBuckets } from '../../platform/postgres/readings/aggregate-series.ts';
import { listSeries } from '../../platform/postgres/readings/read-series.ts';
import { streamReadings } from '../../platform/postgres/readings/stream-readings.ts';
import { chunkPack, evenTimes, rowPack } from '../../testbed/readings/waveforms.ts';
import { deviceRegistration } from '../../testbed/registry/registrations.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { createReadingsStore } from './persisting.ts';
import type { RunningApi } from './running-api.ts';

export interface StorageForm {
  readonly name: string;
  readonly midnightMs: number;
  readonly hasChunks: boolean;
  /** Packs or archives what is stored. */
  readonly settle?: (database: Pool) => Promise<unknown>;
  /** SQL cannot read single readings from the archive. */
  readonly isArchived?: true;
}

/** The history lies in these minutes around midnight. */
const MINUTES = 170;
const READINGS_PER_UPLOAD = 6;
const HISTORIES = 3;

const minute = fc.integer({ min: 0, max: MINUTES - 1 });
const upload = fc.record({ kind: fc.constant('upload'), minutes: fc.array(minute, { minLength: 3, maxLength: 8 }) });
const step = fc.oneof(
  { weight: 2, arbitrary: upload },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant('void'), minute, seconds: fc.constantFrom(0, 70, 600, 1500, 5400) }),
  },
  fc.record({ kind: fc.constant('undo'), which: fc.nat(9) }),
  fc.record({ kind: fc.constant('calibrate'), after: fc.integer({ min: 1, max: 70 }), offset: fc.nat(8) }),
  fc.record({ kind: fc.constant('settle') }),
  fc.record({ kind: fc.constant('delete') }),
);
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

const iso = (ms: number): string => new Date(ms).toISOString();
const floorTo = (ms: number, unitMs: number): number => Math.floor(ms / unitMs) * unitMs;
const round = (value: unknown): number => Number(Number(value).toFixed(5));
/** Exact in binary, also with an offset. */
const rawValueAt = (timeUs: number): number => (((timeUs / 1000) * 7) % 101) / 4;

function figuresOf(values: readonly number[]) {
  if (values.length === 0) return { readings: 0, min: null, max: null };
  return { readings: values.length, min: Math.min(...values), max: Math.max(...values) };
}

class History {
  readonly #api: RunningApi;
  readonly #token: string;
  readonly #form: StorageForm;
  readonly #device: string;
  readonly #startMs: number;
  readonly #timesMs = new Set<number>();
  readonly #offsets: { fromMs: number; offset: number }[] = [];
  readonly #voids: { id: number; fromMs: number; toMs: number }[] = [];

  constructor(api: RunningApi, token: string, form: StorageForm, device: string) {
    this.#api = api;
    this.#token = token;
    this.#form = form;
    this.#device = device;
    this.#startMs = form.midnightMs - 100 * MINUTE_MS;
  }

  /** The twin gets everything except the voids. */
  get devices(): string[] {
    return [this.#device, `${this.#device}-twin`];
  }

  async play(each: Step): Promise<void> {
    const { database } = this.#api.stores;
    if (each.kind === 'upload') await this.#upload(each.minutes);
    else if (each.kind === 'settle') await this.#form.settle?.(database);
    else if (each.kind === 'undo') await this.#undo(each.which % this.#voids.length);
    else if (each.kind === 'delete') await this.#void(-Infinity, Infinity, {});
    else if (each.kind === 'calibrate') await this.#calibrate(each.after, (each.offset - 4) / 2);
    else {
      const fromMs = this.#startMs + each.minute * MINUTE_MS + 10_000;
      const toMs = fromMs + each.seconds * 1000;
      const bounds = { from: iso(fromMs), to: iso(toMs) };
      await this.#void(floorTo(fromMs, MINUTE_MS), floorTo(toMs, MINUTE_MS) + MINUTE_MS, bounds);
    }
  }

  async undoAll(): Promise<void> {
    while (this.#voids.length > 0) await this.#undo(0);
    const [own, twin] = (await this.#report(this.devices)).devices;
    assert.equal(own?.digest, twin && digestFigures({ ...twin, id: this.#device }));
  }

  async check(): Promise<void> {
    const endMs = this.#startMs + (MINUTES + 2) * MINUTE_MS;
    await this.#checkChart(this.#startMs, endMs, 'raw', 1);
    await this.#checkChart(this.#startMs - 2 * HOUR_MS, endMs, 'minute', MINUTE_MS);
    await this.#checkChart(this.#startMs - 4 * DAY_MS, endMs, 'hour', HOUR_MS);
    await this.#checkLatest();
    await this.#checkReaders();
    await this.#checkReport();
  }

  async #upload(minutes: readonly number[]): Promise<void> {
    const toPack = this.#form.hasChunks ? chunkPack : rowPack;
    // Half of a message's readings are in the next minute.
    const messages = [...new Set(minutes)].map((at) =>
      evenTimes((this.#startMs + at * MINUTE_MS + 47_000) * 1000, READINGS_PER_UPLOAD, 5e6),
    );
    const metrics = { t: rawValueAt };
    const packs = this.devices.flatMap((device) => messages.map((timesUs) => toPack({ device, timesUs, metrics })));
    await createReadingsStore(this.#api.stores.database).store(packs);
    for (const timeUs of messages.flat()) this.#timesMs.add(timeUs / 1000);
  }

  /** The product never backdates a calibration, so this writes its row. */
  async #calibrate(afterMinutes: number, offset: number): Promise<void> {
    const fromMs = (this.#offsets.at(-1)?.fromMs ?? this.#startMs) + afterMinutes * MINUTE_MS;
    await this.#api.stores.database.query(
      `INSERT INTO calibrations (device_id, metric_id, value_offset, calibrated_on, certificate, due_on, in_force_from,
         recorded_at, recorded_by) SELECT unnest($1::text[]), 1, $2, '2025-01-01', 'C-1', '2099-01-01', $3, $3, 'test'`,
      [this.devices, offset, iso(fromMs)],
    );
    this.#offsets.push({ fromMs, offset });
  }

  async #void(fromMs: number, toMs: number, bounds: object): Promise<void> {
    const body = { metric: 't', reason: 'test', ...bounds };
    const { id, readings, min, max } = addedVoidSchema.parse(await this.#ask('POST', '/voids', body));
    assert.deepEqual({ readings, min, max }, figuresOf(this.#kept(fromMs, toMs).map(({ value }) => value)));
    this.#voids.push({ id, fromMs, toMs });
  }

  async #undo(index: number): Promise<void> {
    for (const { id } of this.#voids.splice(index, 1)) await this.#ask('DELETE', `/voids/${id}`);
  }

  #readings(fromMs = -Infinity, toMs = Infinity) {
    const timesMs = [...this.#timesMs].filter((ms) => ms >= fromMs && ms < toMs).sort((a, b) => a - b);
    const offsetAt = (ms: number): number => this.#offsets.findLast((each) => each.fromMs <= ms)?.offset ?? 0;
    return timesMs.map((ms) => ({ ms, value: rawValueAt(ms * 1000) + offsetAt(ms) }));
  }

  #kept(fromMs?: number, toMs?: number, voids = this.#voids) {
    const isKept = (ms: number): boolean => voids.every((each) => ms < each.fromMs || ms >= each.toMs);
    return this.#readings(fromMs, toMs).filter(({ ms }) => isKept(ms));
  }

  /** Time, minimum, maximum and mean of each bucket. */
  #points(fromMs: number, toMs: number, unitMs: number): number[][] {
    const kept = this.#kept(fromMs, toMs);
    return [...new Set(kept.map(({ ms }) => floorTo(ms, unitMs)))].map((atMs) => {
      const values = kept.filter(({ ms }) => floorTo(ms, unitMs) === atMs).map(({ value }) => value);
      const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
      return [atMs, Math.min(...values), Math.max(...values), round(mean)];
    });
  }

  async #checkChart(fromMs: number, toMs: number, resolution: string, unitMs: number): Promise<void> {
    const path = `/readings?metric=t&corrected=true&from=${iso(fromMs)}&to=${iso(toMs)}`;
    const chart = readingsResponseSchema.parse(await this.#ask('GET', path));
    const series = chart.series[0] ?? assert.fail('no series');
    assert.equal(chart.resolution, resolution);
    assert.deepEqual(
      series.at_ms.map((ms, at) => [fromMs + ms, series.min[at], series.max[at], round(series.mean[at])]),
      this.#points(fromMs, toMs, unitMs),
    );
    if (resolution !== 'raw') await this.#checkSql(fromMs, toMs, unitMs);
    else if (this.#form.isArchived === undefined) {
      const aroundMs = floorTo(this.#voids.at(-1)?.toMs ?? fromMs, MINUTE_MS);
      await this.#checkSql(aroundMs - 7 * MINUTE_MS, aroundMs + 7 * MINUTE_MS, 1);
    }
  }

  async #checkSql(fromMs: number, toMs: number, unitMs: number): Promise<void> {
    if (!Number.isFinite(fromMs)) return;
    const { rows } = await this.#api.stores.database.query<{ time: Date; value: number; min: number; max: number }>(
      `SELECT * FROM calibrated_series($1, 't', $2, $3)`,
      [this.#device, iso(fromMs), iso(toMs)],
    );
    assert.deepEqual(
      rows.map(({ time, min, max, value }) => [time.getTime(), min, max, round(value)]),
      this.#points(fromMs, toMs, unitMs),
    );
  }

  async #checkLatest(): Promise<void> {
    const expected = this.#kept()
      .slice(-1)
      .map(({ value }) => value);
    const { body } = await this.#api.ask('GET', `/v1/readings/latest?device=${this.#device}`, { token: this.#token });
    assert.deepEqual(
      (body['items'] as { value: number }[]).map(({ value }) => value),
      expected,
    );
    if (this.#form.isArchived) return;
    const sql = `SELECT value FROM calibrated_latest($1, 't')`;
    const { rows } = await this.#api.stores.database.query<{ value: number }>(sql, [this.#device]);
    assert.deepEqual(
      rows.map(({ value }) => value),
      expected,
    );
  }

  /** The stream of backtests, in short pages, and buckets that are wider than a void. */
  async #checkReaders(): Promise<void> {
    const { database } = this.#api.stores;
    const series = await loadSeriesAs(database, await listSeries(database, [this.#device]), 'kept');
    const range = { fromUs: this.#startMs * 1000, toUs: (this.#startMs + DAY_MS) * 1000 };
    const streamed: number[] = [];
    for await (const batch of streamReadings(database, series, { ...range, bufferReadings: 64 }))
      streamed.push(...batch.map(({ timeUs }) => timeUs / 1000));
    const kept = this.#kept().map(({ ms }) => ms);
    assert.deepEqual(streamed, kept);
    const query = { ...range, originUs: range.fromUs, widthUs: DAY_MS * 1000 };
    const [buckets] = await readSeriesBuckets(database, series, query);
    assert.equal(buckets?.[0]?.count ?? 0, kept.length);
  }

  async #checkReport(): Promise<void> {
    const metric = (await this.#report([this.#device])).devices[0]?.metrics[0] ?? assert.fail('no metric');
    const kept = this.#kept();
    assert.deepEqual(
      { readings: metric.readings, min: metric.min, max: metric.max },
      figuresOf(kept.map(({ value }) => value)),
    );
    assert.deepEqual(
      metric.voids.map(({ id, readings, min, max }) => ({ id, readings, min, max })).sort((a, b) => a.id - b.id),
      this.#voids.map(({ id, fromMs, toMs }, index) => ({
        id,
        ...figuresOf(this.#kept(fromMs, toMs, this.#voids.slice(0, index)).map(({ value }) => value)),
      })),
    );
    const isInGap = (ms: number) => metric.gaps.some(({ from, to }) => Date.parse(from) <= ms && ms < Date.parse(to));
    assert.deepEqual(
      this.#readings().filter(({ ms }) => !isInGap(ms)),
      kept,
    );
  }

  async #report(devices: readonly string[]) {
    const [from, to] = [this.#startMs, this.#form.midnightMs].map((ms) => iso(ms).slice(0, 10));
    const path = `/v1/readings/report?from=${from}&to=${to}&${devices.map((id) => `device=${id}`).join('&')}`;
    return reportSchema.parse((await this.#api.ask('GET', path, { token: this.#token })).body);
  }

  async #ask(method: 'GET' | 'POST' | 'DELETE', path: string, body?: object): Promise<unknown> {
    const reply = await this.#api.ask(method, `/v1/devices/${this.#device}${path}`, { token: this.#token, body });
    assert.ok(reply.status < 300, JSON.stringify(reply.body));
    return reply.body;
  }
}

export async function checkVoidHistories(api: RunningApi, token: string, form: StorageForm): Promise<void> {
  const steps = fc.tuple(upload, fc.array(step, { minLength: 8, maxLength: 12 }));
  for (const [run, [first, rest]] of (
    await fc.sample(steps, { seed: form.name.length, numRuns: HISTORIES })
  ).entries()) {
    const history = new History(api, token, form, `${form.name}-${run}`);
    await new Registry(api.stores.database).registerDevices(history.devices.map((id) => deviceRegistration(id)));
    for (const [index, each] of [first, ...rest].entries()) {
      await history.play(each);
      if (index === 5) await history.check();
    }
    await history.play({ kind: 'settle' });
    await history.check();
    await history.undoAll();
  }
}
