import assert from 'node:assert/strict';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { eventually } from '../eventually.ts';
import type { ApiClient } from './api-client.ts';
import { compareJson } from './compare-json.ts';
import { METRIC, OnChangeSensor } from './on-change-sensor.ts';

const WARM = 14;
const LABEL = 'Top shelf';
const VOID = { metric: METRIC, from: '2026-11-22T10:00:00Z', to: '2026-11-22T10:05:00Z', reason: 'Probe test' };

/** What release 0.6.0 lacks: a site with a limit, a metric's label, a void and an erased device. */
export class Shop {
  readonly #site: string;
  readonly #admin: ApiClient;
  readonly #fridge: OnChangeSensor;
  readonly #erased: OnChangeSensor;
  #limit = '';

  constructor(site: string, admin: ApiClient, ingestPort: number) {
    this.#site = site;
    this.#admin = admin;
    this.#fridge = new OnChangeSensor(`${site}-fridge`, ingestPort);
    this.#erased = new OnChangeSensor(`${site}-board`, ingestPort);
  }

  get acknowledged() {
    return this.#fridge.acknowledged;
  }

  /** Returns once the limit has raised an alert. */
  async create(): Promise<void> {
    const site = this.#site;
    await this.#admin.call('PUT', `/sites/${site}`, { name: site });
    await this.#fridge.register(this.#admin, site);
    await this.#admin.call('PATCH', this.#fridgePath, { site });
    const limit = { metric: METRIC, site, above: 8, unit: 'Cel' };
    this.#limit = (await this.#admin.call<{ rule: string }>('PUT', '/limits', limit)).rule;
    await this.#fridge.send(WARM);
    await eventually(() => this.#assertAlertIsActive());
    await eventually(() => this.#admin.call('PATCH', `${this.#fridgePath}/metrics/${METRIC}`, { label: LABEL }));
    await this.#admin.call('POST', `${this.#fridgePath}/voids`, VOID);
    await this.#erased.register(this.#admin, site);
    await this.#admin.call('POST', `/devices/${this.#erased.id}/erasure`, { reason: 'Bench test' });
  }

  async assertIntact(): Promise<void> {
    const expected = {
      [this.#fridgePath]: { site_id: this.#site, metrics: [{ name: METRIC, label: LABEL }] },
      [`${this.#fridgePath}/voids`]: { items: [{ metric: METRIC, reason: VOID.reason }] },
      [`/limits?site=${this.#site}`]: { items: [{ rule: this.#limit, above: 8 }] },
    };
    for (const [path, json] of Object.entries(expected))
      assert.deepEqual(compareJson(json, await this.#admin.call('GET', path), path), []);
    await eventually(() => assert.rejects(this.#admin.call('GET', `/devices/${this.#erased.id}`), /: 404 /));
    await this.#assertAlertIsActive();
  }

  get #fridgePath(): string {
    return `/devices/${this.#fridge.id}`;
  }

  async #assertAlertIsActive(): Promise<void> {
    const { items } = await this.#admin.call<{ items: Alert[] }>('GET', `/alerts?rule=${this.#limit}`);
    assert.deepEqual(
      items.map(({ state }) => state),
      ['active'],
    );
  }
}
