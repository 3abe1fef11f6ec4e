import assert from 'node:assert/strict';
import { withRedis } from '../../../cli/stores/with-stores.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { Alert, AlertDetails } from '../../../contracts/api/alerts.ts';
import { eventually } from '../eventually.ts';
import { HookReceiver, jsonOf } from '../hook-receiver.ts';
import type { TestPlatform } from '../platform.ts';
import { untilDetected } from '../worker-progress.ts';
import { loadTransitions } from './alert-history.ts';
import type { ApiClient } from './api-client.ts';
import { METRIC, OnChangeSensor } from './on-change-sensor.ts';
import { ingestPortOf, runReleasedCommand } from './upgrade-checks.ts';

const ID = 'formula';
/** The formula turns the sign, so a release that compared the reading itself would decide the opposite. */
const RULE = {
  kind: 'formula',
  id: ID,
  severity: 'Minor',
  headline: 'Frost',
  scope: { tags: [ID] },
  formula: '-t',
  inputs: { t: { metric: METRIC } },
  when: 'above',
  limit: 0,
  clear_limit: 0,
};

/** A formula's alert that is active during an upgrade and a rollback. */
export class FormulaAlert implements AsyncDisposable {
  readonly #frozen: OnChangeSensor;
  /** Has no alert. */
  readonly #mild: OnChangeSensor;
  readonly #receiver = new HookReceiver();
  readonly #admin: ApiClient;
  readonly #platform: TestPlatform;

  constructor(admin: ApiClient, platform: TestPlatform) {
    this.#frozen = new OnChangeSensor('frozen-room', ingestPortOf(platform));
    this.#mild = new OnChangeSensor('mild-room', ingestPortOf(platform));
    this.#admin = admin;
    this.#platform = platform;
  }

  get acknowledged() {
    return [...this.#frozen.acknowledged, ...this.#mild.acknowledged];
  }

  async raise(): Promise<void> {
    const { url } = await this.#receiver.start();
    await this.#admin.call('POST', '/rules', RULE);
    await this.#admin.call('POST', '/channels', { id: ID, name: ID, kind: 'webhook', preset: 'home-assistant', url });
    await this.#admin.call('POST', '/routes', { id: ID, rules: [ID], channels: [ID] });
    for (const sensor of [this.#frozen, this.#mild]) await sensor.register(this.#admin, ID);
    await this.#frozen.send(-5);
    await this.#untilNotified(/-t is 5, above 0 \(air -5 °C\)/);
  }

  /** The release's worker continues the alert, and its other programs show and acknowledge it. */
  async assertReleaseContinues(): Promise<void> {
    await this.#frozen.send(-6);
    await this.#mild.send(20);
    await withRedis(this.#platform.stores.redisUrl, untilDetected);
    assert.deepEqual(await this.#kinds(), ['raised']);

    const { items } = await this.#admin.call<{ items: Alert[] }>('GET', `/alerts?rule=${ID}`);
    const id = items[0]?.id ?? assert.fail('the alert is not listed');
    const details = await this.#admin.call<AlertDetails>('GET', `/alerts/${id}`);
    assert.deepEqual([details.state, details.rule.kind, details.excursion], ['active', 'formula', undefined]);
    assert.equal(details.formula?.raised.value, 5);
    assert.match(await runReleasedCommand(this.#platform, ['alerts', 'list']), /Frost/);
    await this.#admin.call('PUT', `/alerts/${id}/acknowledgement`, {});
    await this.#untilNotified(/"event":"updated"/);
  }

  /** After the second upgrade, the rule still knows its alert. */
  async resolve(): Promise<void> {
    await this.#frozen.send(3);
    await eventually(async () => assert.deepEqual(await this.#kinds(), ['raised', 'updated', 'cleared']));
    await this.#untilNotified(/"event":"cleared"/);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#receiver[Symbol.asyncDispose]();
  }

  async #untilNotified(pattern: RegExp): Promise<void> {
    await eventually(() => assert.match(JSON.stringify(this.#receiver.posts.map(jsonOf)), pattern));
  }

  async #kinds(): Promise<readonly Transition['kind'][]> {
    const transitions = [...(await loadTransitions(this.#platform.stores.redisUrl)).values()];
    return transitions.filter(({ rule }) => rule === ID).map(({ kind }) => kind);
  }
}
