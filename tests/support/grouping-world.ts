import type { Severity } from '../../core/alerts/alert.ts';
import { answerRecurrence, decideRecurrence, type RecurrenceState } from '../../core/alerts/decide-recurrence.ts';
import { recurrenceFieldsSchema } from '../../core/alerts/recurrence.ts';
import type { WatchedDevice } from '../../core/health/outage-devices.ts';
import type { FoundOutage, Outage, OutageAcknowledgement } from '../../core/health/outage.ts';
import { findOutages } from '../../core/health/outages.ts';
import type { AlertChange } from '../../core/notifications/tracked-alert.ts';
import { NotificationWorld } from './notification-world.ts';

const NO_RECURRENCE = Object.fromEntries(Object.keys(recurrenceFieldsSchema.shape).map((field) => [field, undefined]));

export interface SimulatedDevice {
  readonly id: string;
  readonly site: string;
  readonly intervalS: number;
  readonly severity: Severity;
  isPowered: boolean;
  isBroken: boolean;
  seenMs: number;
  alertedUntilMs: number;
}

/** The notifier's world with devices that fall silent, and the real decisions about outages and recurrences. */
export class GroupingWorld extends NotificationWorld {
  readonly devices: SimulatedDevice[] = [];
  /** The offline switch's delay. */
  offlineS = 300;
  /** Every outage so far, as it last was. */
  readonly knownOutages = new Map<string, Outage>();
  readonly #isGrouping: boolean;
  readonly #recurrences = new Map<string, { state: RecurrenceState | undefined; previous: AlertChange }>();
  readonly #answers = new Map<string, Pick<Outage, 'acknowledgements' | 'withdrawnMs'>>();
  #found: readonly FoundOutage[] = [];
  #ids = 0;

  /** @param isGrouping false for a world in which nothing is grouped */
  constructor(isGrouping = true) {
    super();
    this.#isGrouping = isGrouping;
    if (isGrouping) this.completeChange = (change) => this.#link({ ...change, ...NO_RECURRENCE });
  }

  addDevices(site: string, intervalsS: readonly number[], severity: Severity = 'Severe'): void {
    for (const intervalS of intervalsS) {
      const id = `${site}-${this.devices.length + 1}`;
      const state = { isPowered: true, isBroken: false, seenMs: this.nowMs, alertedUntilMs: 0 };
      this.devices.push({ id, site, intervalS, severity, ...state });
    }
  }

  switchPower(site: string, isPowered: boolean): void {
    for (const device of this.devices) if (device.site === site) device.isPowered = isPowered;
  }

  /** Devices report, the offline switch judges them, and the health check looks for outages. */
  run(seconds: number, everyS = 10): void {
    for (let left = seconds; left > 0; left -= everyS) {
      this.advance(everyS);
      for (const device of this.devices) this.#follow(device, everyS);
      if (this.#isGrouping) this.#check();
      this.advance(0);
    }
  }

  /** One excursion, which starts and ends 10 s apart. */
  cross(times: number, subject = 'dev-1'): void {
    for (let left = times; left > 0; left -= 1) {
      this.report('Severe', subject);
      this.run(10);
      this.act('clear', subject);
      this.run(10);
    }
  }

  /** Acknowledges every open outage for these zones, or withdraws all acknowledgements. */
  answerOutages(zones: OutageAcknowledgement['zones'] | 'withdraw'): void {
    for (const { id } of this.#found) {
      const before = this.#answers.get(id) ?? { acknowledgements: [] };
      if (zones !== 'withdraw') {
        const acknowledgements = [...before.acknowledgements, { by: 'ana', atMs: this.nowMs, zones }];
        this.#answers.set(id, { ...before, acknowledgements });
      } else if (before.acknowledgements.length > 0) {
        this.#answers.set(id, { acknowledgements: [], withdrawnMs: this.nowMs });
      }
    }
    this.#publish();
  }

  loseOutages(): void {
    this.#found = [];
    this.#publish();
  }

  #follow(device: SimulatedDevice, everyS: number): void {
    const { id, site, intervalS, severity, seenMs } = device;
    const silentS = (this.nowMs - seenMs) / 1000;
    const isAlerted = device.alertedUntilMs === Infinity;
    if (device.isPowered && !device.isBroken && silentS % intervalS < everyS && silentS >= intervalS) {
      device.seenMs = this.nowMs;
      if (!isAlerted) return;
      device.alertedUntilMs = this.nowMs;
      this.act('clear', id);
    } else if (!isAlerted && silentS >= Math.max(this.offlineS, 3 * intervalS)) {
      device.alertedUntilMs = Infinity;
      const evidence = { rule_version: 1, readings: [], measure: silentS, offline_since_us: seenMs * 1000 };
      this.report(severity, id, { rule: 'offline', rule_kind: 'absence', zones: [site], evidence });
    }
  }

  #check(): void {
    const watched = this.devices.map(({ id, site, intervalS, seenMs, alertedUntilMs }): [string, WatchedDevice] => {
      const allowedMs = intervalS * 1500 + 4000;
      const record = { id, name: id, zones: [site], site, site_id: site, status: 'Actual' } as const;
      return [id, { record, seenMs, newestMs: seenMs, allowedMs, dueMs: seenMs + allowedMs, alertedUntilMs }];
    });
    const found = [
      ...findOutages(this.#found, {
        devices: new Map(watched),
        faults: new Map(),
        gaps: [],
        settleMs: 300_000,
        nowMs: this.nowMs,
        createId: () => `outage-${(this.#ids += 1)}`,
      }),
    ].flat();
    const isSame = found.length === this.#found.length && found.every((each, at) => each === this.#found[at]);
    this.#found = found;
    if (!isSame) this.#publish();
  }

  #publish(): void {
    this.outages.current = this.#found.map((each) => ({
      ...each,
      acknowledgements: [],
      ...this.#answers.get(each.id),
    }));
    for (const outage of this.outages.current) this.knownOutages.set(outage.id, outage);
  }

  #link(change: AlertChange): AlertChange {
    const key = `${change.rule}|${change.subject}`;
    const { state: before, previous } = this.#recurrences.get(key) ?? {};
    const nowUs = change.decided_us;
    const crossing = { ...change, ...(change.kind === 'cleared' && { end_reason: 'recovered' as const }) };
    const context = { alertId: change.alert_id, beganUs: nowUs, before, previous, windowS: 1800, nowUs };
    const { state, fields } = decideRecurrence(crossing, context);
    const until = change.acknowledged_by === undefined ? 'released' : change.acknowledged_until_us;
    const isAnswer = change.kind === 'updated' && change.actor !== 'detection';
    const linked = isAnswer
      ? answerRecurrence(state, { ...change, ...fields }, { name: 'ana', until }, nowUs)
      : { state, transition: { ...change, ...fields } };
    this.#recurrences.set(key, { state: linked.state, previous: linked.transition });
    return linked.transition;
  }
}
