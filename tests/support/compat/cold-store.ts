import assert from 'node:assert/strict';
import { withRedis } from '../../../cli/stores/with-stores.ts';
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { AcknowledgedReading } from '../../../runtime/audit/ledger.ts';
import { eventually } from '../eventually.ts';
import { untilDetected } from '../worker-progress.ts';
import { loadTransitions } from './alert-history.ts';
import type { ApiClient } from './api-client.ts';
import { METRIC, OnChangeSensor } from './on-change-sensor.ts';

const WARM = 14;
const COLD = 4;
const LIMITS = { when: 'above', limit: 8, clear_limit: 7 };
/** Each names a tag, and the rule for the devices that have it. */
const EARLY_RULE = 'early-rule';
const LATE_RULE = 'late-rule';

/** Fridges with on-change sensors: whichever release reads their next value, no message repeats the last one. */
export class ColdStore {
  /** Has a rule from the start, and stays warm. */
  readonly #warm: OnChangeSensor;
  /** Is warm and recovers before it has a rule. */
  readonly #recovered: OnChangeSensor;
  /** Shares that rule, and shows when detection applies it. */
  readonly #witness: OnChangeSensor;
  readonly #admin: ApiClient;
  readonly #redisUrl: string;
  #alertId = '';

  constructor(admin: ApiClient, ingestPort: number, redisUrl: string) {
    this.#warm = new OnChangeSensor('warm-fridge', ingestPort);
    this.#recovered = new OnChangeSensor('recovered-fridge', ingestPort);
    this.#witness = new OnChangeSensor('witness-fridge', ingestPort);
    this.#admin = admin;
    this.#redisUrl = redisUrl;
  }

  get acknowledged(): readonly AcknowledgedReading[] {
    return [this.#warm, this.#recovered, this.#witness].flatMap(({ acknowledged }) => acknowledged);
  }

  /** The rule has a duration, so a timer raises the alert from the one value. */
  async raiseAlert(): Promise<void> {
    await this.#addRule(EARLY_RULE, 1);
    await this.#warm.register(this.#admin, EARLY_RULE);
    for (const sensor of [this.#recovered, this.#witness]) await sensor.register(this.#admin, LATE_RULE);
    await this.#warm.send(WARM);
    this.#alertId = await eventually(async () => {
      const [raised] = await this.#transitionsOf(this.#warm);
      return raised?.alert_id ?? assert.fail('the warm fridge has no alert');
    });
  }

  async assertAlertIsActive(): Promise<void> {
    await this.#assertAlert(['raised'], 'active');
  }

  async endAlertByReading(): Promise<void> {
    await this.#sendUntilDetected(this.#warm, COLD);
    await this.#assertAlert(['raised', 'cleared'], 'cleared');
    const [, cleared] = await this.#transitionsOf(this.#warm);
    assert.deepEqual(
      cleared?.evidence.readings.map(({ value }) => value),
      [COLD],
    );
  }

  /** This version reads the alert that the release raised, which has no record, and the end that it recorded itself. */
  async assertIncident(endReason?: Alert['end_reason']): Promise<void> {
    const { items } = await this.#admin.call<{ items: Alert[] }>('GET', `/alerts?rule=${EARLY_RULE}&group=incident`);
    const [raised] = await this.#transitionsOf(this.#warm);
    const crossedAt = new Date((raised?.evidence.readings[0]?.time_us ?? 0) / 1000).toISOString();
    assert.deepEqual(
      items.map((alert) => [alert.incident, alert.incident_alerts, alert.incident_started_at, alert.end_reason]),
      [[this.#alertId, 1, crossedAt, endReason]],
    );
  }

  async warmWithoutRule(): Promise<void> {
    await this.#sendUntilDetected(this.#recovered, WARM);
  }

  async recoverWithoutRule(): Promise<void> {
    await this.#sendUntilDetected(this.#recovered, COLD);
  }

  /** Returns once the rule has raised and cleared an alert for the witness. */
  async addFirstRule(): Promise<void> {
    await this.#addRule(LATE_RULE, 0);
    await eventually(async () => {
      await this.#sendUntilDetected(this.#witness, WARM);
      assert.deepEqual(await this.#kindsOf(this.#witness), ['raised']);
    });
    await this.#sendUntilDetected(this.#witness, COLD);
    await eventually(async () => assert.deepEqual(await this.#kindsOf(this.#witness), ['raised', 'cleared']));
  }

  async assertRecoveredHasNoAlert(): Promise<void> {
    assert.deepEqual(await this.#kindsOf(this.#recovered), []);
  }

  async #addRule(id: string, durationS: number): Promise<void> {
    const scope = { metrics: [METRIC], tags: [id] };
    const rule = { kind: 'threshold', id, severity: 'Minor', headline: 'Too warm', scope, duration_s: durationS };
    await this.#admin.call('POST', '/rules', { ...rule, ...LIMITS });
  }

  /** Returns once the running worker has written a checkpoint past the reading. */
  async #sendUntilDetected(sensor: OnChangeSensor, celsius: number): Promise<void> {
    await sensor.send(celsius);
    await withRedis(this.#redisUrl, untilDetected);
  }

  /** The warm fridge has had one alert, in the stream and in the API. */
  async #assertAlert(kinds: readonly Transition['kind'][], state: Alert['state']): Promise<void> {
    await eventually(async () => {
      const transitions = await this.#transitionsOf(this.#warm);
      assert.deepEqual(
        transitions.map(({ alert_id: id, kind }) => [id, kind]),
        kinds.map((kind) => [this.#alertId, kind]),
      );
      const { items } = await this.#admin.call<{ items: Alert[] }>('GET', `/alerts?rule=${EARLY_RULE}`);
      assert.deepEqual(
        items.map((alert) => [alert.id, alert.state]),
        [[this.#alertId, state]],
      );
    });
  }

  async #kindsOf(sensor: OnChangeSensor): Promise<readonly Transition['kind'][]> {
    return (await this.#transitionsOf(sensor)).map(({ kind }) => kind);
  }

  async #transitionsOf({ id }: OnChangeSensor): Promise<readonly Transition[]> {
    return [...(await loadTransitions(this.#redisUrl)).values()].filter(({ subject }) => subject === id);
  }
}
