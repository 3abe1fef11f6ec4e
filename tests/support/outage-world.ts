import { toDeviceStates } from '../../control/system/health/read-device-states.ts';
import { FleetPresence } from '../../control/fleet/devices/presence.ts';
import { ruleSchema } from '../../core/detection/rules/rule.ts';
import { findGatewayFault, type GatewayHealth } from '../../core/health/gateways.ts';
import { findWatchedDevices } from '../../core/health/outage-devices.ts';
import type { FoundOutage } from '../../core/health/outage.ts';
import { findOutages } from '../../core/health/outages.ts';
import { RuleCoverageAnalyser } from '../../core/health/rule-coverage-analyser.ts';
import { IngestDowntime, type IngestOutage } from '../../core/telemetry/downtime.ts';
import type { LastSeen } from '../../core/telemetry/last-seen.ts';

export interface WorldDevice {
  readonly id: string;
  readonly everyS: number;
  readonly site?: string | undefined;
  readonly gateway?: string | undefined;
  readonly phaseS?: number;
  readonly clockBehindS?: number;
}

export const SETTLE_S = 300;
const CHECK_EVERY_S = 10;
const START_S = 1_800_000_000;

export const fleetOf = (prefix: string, count: number, more: Omit<WorldDevice, 'id'>): WorldDevice[] =>
  Array.from({ length: count }, (_, index) => ({ id: `${prefix}${index}`, phaseS: index * 7, ...more }));

/** Devices, gateways and an offline switch by a manual clock, with a health check every 10 s. */
export class OutageWorld {
  outages: readonly FoundOutage[] = [];
  nowS = START_S;
  /** Devices, sites and gateways that have no power. */
  readonly down = new Set<string>();
  /** Gateways whose broker is down. */
  readonly brokenInputs = new Set<string>();
  readonly maintained = new Set<string>();
  readonly gaps: IngestOutage[] = [];
  readonly alerts = new Set<string>();
  isDatabaseUp = true;
  readonly #devices: readonly WorldDevice[];
  readonly #absentS: number;
  readonly #model: RuleCoverageAnalyser;
  readonly #contacts = new Map<string, LastSeen>();
  readonly #syncs = new Map<string, number>();
  readonly #ends = new Map<string, { entryMs: number }>();
  #ids = 0;

  constructor(devices: readonly WorldDevice[], absentS = 30) {
    this.#devices = devices;
    this.#absentS = absentS;
    const rule = { id: 'offline', version: 1, kind: 'absence', headline: 'Offline', severity: 'Severe' };
    this.#model = new RuleCoverageAnalyser({
      rules: [
        ruleSchema.parse({ ...rule, status: 'Actual', scope: { metrics: ['*'] }, per_metric: true, absent_s: absentS }),
      ],
      unreadableRules: [],
      zones: new Map(),
      devices: devices.map(({ id, site = null }) => {
        const metrics = new Map([['t', 'Cel']]);
        return {
          id,
          site,
          zones: site ? [site] : [],
          owner: null,
          position: null,
          tags: [],
          status: 'Actual',
          metrics,
        };
      }),
    });
    for (const device of devices) this.#hear(device, START_S - ((START_S + (device.phaseS ?? 0)) % device.everyS));
  }

  /** The only outage. */
  get outage(): FoundOutage {
    const [outage, ...others] = this.outages;
    if (outage === undefined || others.length > 0) throw new Error(`there are ${this.outages.length} outages`);
    return outage;
  }

  run(seconds: number, afterCheck?: () => void): void {
    for (let step = 0; step < seconds; step += 1) {
      this.nowS += 1;
      for (const device of this.#devices) this.#step(device);
      if (this.nowS % CHECK_EVERY_S !== 0) continue;
      this.check();
      afterCheck?.();
    }
  }

  /** Telltale itself is off. */
  skip(seconds: number): void {
    this.gaps.push([this.nowS * 1e6, (this.nowS + seconds) * 1e6]);
    this.nowS += seconds;
  }

  /** A message arrives now, whose newest reading is this old. */
  send(id: string, ageS = 0): void {
    const device = this.#devices.find((each) => each.id === id);
    if (device !== undefined) this.#hear(device, this.nowS, ageS);
  }

  check(): void {
    const nowMs = this.nowS * 1000;
    const downtime = new IngestDowntime(this.gaps);
    const none = new Map<never, never>();
    const fleet = new FleetPresence(this.#contacts, nowMs, () => ({ downtime }));
    const stored = { fleet, problems: none, quorums: none, switches: none, maintenance: none, storedOffsetsMs: none };
    const states = {
      ...toDeviceStates(stored, nowMs),
      isInMaintenance: (id: string) => this.maintained.has(id),
      rules: { suppressed: none, active: this.alerts, ends: this.#ends, countsSilence: () => true },
    };
    const faults = [...this.#syncs].flatMap(([id, syncS]) => {
      const gateway: GatewayHealth = {
        id,
        isRevoked: false,
        lastSeenMs: syncS * 1000,
        ingestError: null,
        queueShare: 0,
        dropped: undefined,
        devices: this.#devices.flatMap((device) => (device.gateway === id ? device.id : [])),
        brokenInput: this.brokenInputs.has(id) ? { address: 'broker', error: null } : undefined,
      };
      const fault = findGatewayFault(gateway, states, nowMs);
      return fault === undefined ? [] : [[id, fault] as const];
    });
    const steps = findOutages(this.outages, {
      devices: findWatchedDevices({ model: this.#model, states, intervalsUs: none, downtime, nowMs }),
      faults: this.isDatabaseUp ? new Map(faults) : undefined,
      gaps: this.gaps,
      settleMs: SETTLE_S * 1000,
      nowMs,
      createId: () => `outage-${(this.#ids += 1)}`,
    });
    this.outages = [...steps].flat();
  }

  #step(device: WorldDevice): void {
    const { id, site = '', gateway = '', everyS, phaseS = 0 } = device;
    const isGatewayDown = this.down.has(gateway) || this.down.has(site);
    if (gateway !== '' && !isGatewayDown) this.#syncs.set(gateway, this.nowS);
    const isCutOff = isGatewayDown || this.down.has(id) || this.brokenInputs.has(gateway);
    if (!isCutOff && (this.nowS + phaseS) % everyS === 0) this.#hear(device, this.nowS);
    const seenUs = this.#contacts.get(id)?.atUs ?? 0;
    const silentS = this.nowS - (seenUs + new IngestDowntime(this.gaps).between(seenUs, this.nowS * 1e6)) / 1e6;
    if (silentS > Math.max(this.#absentS, 3 * everyS)) this.alerts.add(`offline|${id}`);
  }

  #hear({ id, everyS, clockBehindS = 0 }: WorldDevice, atS: number, ageS = 0): void {
    const newestUs = (atS - clockBehindS - ageS) * 1e6;
    this.#contacts.set(id, { atUs: atS * 1e6, newestUs, periodUs: everyS * 1e6, packs: 99, readings: 99 });
    if (ageS === 0 && this.alerts.delete(`offline|${id}`)) this.#ends.set(`offline|${id}`, { entryMs: atS * 1000 });
  }
}
