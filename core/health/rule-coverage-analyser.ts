import type { CapStatus } from '../alerts/alert.ts';
import { isEarthquakeRule } from '../alerts/is-earthquake.ts';
import { isExemption } from '../detection/rules/exceptions.ts';
import type { DeviceRule, QuorumRule, Rule } from '../detection/rules/rule.ts';
import type { Position } from '../geo/position.ts';
import { zoneAreaSchema } from '../geo/zone-area.ts';
import { ZoneOutline } from '../geo/zone-outline.ts';
import { MIN_WARNING_INTENSITY } from '../seismology/intensity.ts';
import { maxIntensityInArea, intensityRingsForMagnitude, type ShakingEstimate } from '../seismology/shaking.ts';
import { RuleDeviceCoverage, type RuleDevicesByEligibility } from './coverage.ts';
import type { AlertLocation } from './delivery.ts';
import { withDemoLimitsAsExercises } from './demo-limits.ts';
import { canDeviceRaiseStatus, checkDeviceRuleHealth, checkDelay } from './device-rule.ts';
import type { DeviceStates } from './device-states.ts';
import type { Finding, FleetDevice } from './finding.ts';
import { memoise } from './memoise.ts';
import { checkQuorumNetwork, findAlertZones, checkStationAvailability, type QuorumNetwork } from './quorum-rule.ts';
import { checkImpliedUnit, checkRuleActive, isLockedOut } from './rule-input.ts';
import { isThresholdUnreachableByBoolean, type UnmonitoredDevices } from './unmonitored-devices.ts';

const MAGNITUDE = 7;
const MAX_EPICENTRES = 16;

type Zone = { readonly area: unknown };
const outlines = new WeakMap<Zone, ZoneOutline | undefined>();

const outlineOf = (zone: Zone) =>
  memoise(outlines, zone, () => {
    const area = zoneAreaSchema.safeParse(zone.area).data;
    return area && new ZoneOutline(area);
  });

/** Shaking of a hypothetical M7 anywhere in the network, to check routes for zones without sensors. */
function strongEarthquakeShaking(
  stations: readonly { readonly position: Position }[],
  zones: ReadonlyMap<string, Zone>,
): ShakingEstimate {
  const rings = intensityRingsForMagnitude(MAGNITUDE);
  const step = Math.ceil(stations.length / MAX_EPICENTRES);
  const warned = stations
    .filter((_, index) => index % step === 0)
    .map(({ position: { lat, lon } }) => ({ lat, lon, rings }));
  const reachM = rings.at(-1)?.radius_m;
  const warnedZones = [...zones]
    .map(([id, zone]) => ({
      zone: id,
      intensity: maxIntensityInArea(warned, (centre) => outlineOf(zone)?.distanceM(centre, reachM) ?? Infinity),
    }))
    .filter(({ intensity }) => intensity >= MIN_WARNING_INTENSITY);
  return { sites: [], warned, warned_zones: warnedZones, s_wave_m_s: 0 };
}

export interface RegistrySnapshot {
  /** All rules, including disabled ones. */
  readonly rules: readonly Rule[];
  /** Ids of enabled rules that this release cannot parse. */
  readonly unreadableRules: readonly string[];
  /** Enabled devices. */
  readonly devices: readonly FleetDevice[];
  /** Disabled devices, excluding retired ones. */
  readonly disabledDevices?: readonly FleetDevice[] | undefined;
  readonly zones: ReadonlyMap<string, { readonly name: string; readonly area: unknown }>;
}

interface Input {
  readonly eligible: readonly FleetDevice[];
  readonly leftOut: UnmonitoredDevices;
  readonly places: readonly AlertLocation[];
}

/** Bounds the sensor states that one check reads. */
const MAX_POSSIBLE_SWITCHES = 250;

/** Determines whether and where each rule can fire. Caches its results for one registry version. */
export class RuleCoverageAnalyser {
  readonly registry: RegistrySnapshot;
  /** The enabled rules that raise alerts, by id. Trigger rules are checked through their quorums. */
  readonly alerting: readonly Rule[];
  readonly #coverage: RuleDeviceCoverage;
  readonly #networks = new Map<QuorumRule, QuorumNetwork & Pick<Input, 'places'>>();
  readonly #inputs = new Map<RuleDevicesByEligibility, Input>();
  readonly #places = new Map<string, AlertLocation>();
  readonly #isNew = new Map<CapStatus, boolean>();
  #possibleSwitches: readonly string[] | undefined;
  #lockedOut: { states: DeviceStates; nowMs: number; devices: ReadonlySet<FleetDevice> } | undefined;

  constructor(registry: RegistrySnapshot) {
    const rules = withDemoLimitsAsExercises(registry.rules, [...registry.devices, ...(registry.disabledDevices ?? [])]);
    this.registry = { ...registry, rules };
    this.#coverage = new RuleDeviceCoverage(rules, registry.devices, registry.disabledDevices);
    this.alerting = [...this.#coverage.rules.values()]
      .filter((rule) => rule.enabled && !isExemption(rule) && (rule.kind === 'quorum' || rule.emits === 'alert'))
      .sort((a, b) => a.id.localeCompare(b.id));
  }

  /** Steps that do in advance what the first check would do all at once. */
  get preparation(): Iterable<void> {
    return this.#coverage.steps;
  }

  /** @param states undefined to check only the configuration */
  check(rule: Rule, states: DeviceStates | undefined, nowMs: number): readonly Finding[] {
    const findings =
      rule.kind === 'quorum'
        ? this.#checkQuorum(rule, states, nowMs)
        : [...this.#checkDevices(rule, states, nowMs), ...checkDelay(rule, this.eligibleDevicesOf(rule))];
    const inactive =
      checkRuleActive(rule, nowMs) ?? (rule.kind === 'quorum' ? this.#checkTriggersActive(rule, nowMs) : undefined);
    return inactive === undefined ? findings : [...findings, inactive];
  }

  /** The distinct locations that the rule's alerts can have. Empty while no device feeds the rule. */
  placesOf(rule: Rule, live?: { readonly states: DeviceStates; readonly nowMs: number }): readonly AlertLocation[] {
    if (rule.kind !== 'quorum') return rule.emits === 'trigger' ? [] : this.#inputOf(rule).places;
    const { stations, places } = this.networkOf(rule);
    if (live === undefined || isEarthquakeRule(rule)) return places;
    const possible = findAlertZones(rule, stations, live.states, live.nowMs);
    return possible.length === 0 ? places : [...new Set(possible.map((zones) => this.#placeOf(zones)))];
  }

  placeOfDevice({ zones, tags }: FleetDevice): AlertLocation {
    return this.#placeOf(zones, tags);
  }

  /** The devices that can raise an alert of the rule's status. */
  eligibleDevicesOf(rule: DeviceRule): readonly FleetDevice[] {
    return this.#inputOf(rule).eligible;
  }

  hasDevices(rule: DeviceRule): boolean {
    const { usable, wrongUnit } = this.#coverage.devicesOf(rule.id);
    return usable.length + wrongUnit.length > 0;
  }

  /** Ids of devices that may send booleans to a rule whose threshold neither 0 nor 1 exceeds. */
  get possibleSwitches(): readonly string[] {
    if (this.#possibleSwitches !== undefined) return this.#possibleSwitches;
    const found = new Set<string>();
    const checked = new Set<Input>();
    for (const rule of this.registry.rules) {
      if (rule.kind === 'quorum' || !isThresholdUnreachableByBoolean(rule) || checked.has(this.#inputOf(rule)))
        continue;
      checked.add(this.#inputOf(rule));
      for (const { id, metrics, numbers } of this.#inputOf(rule).eligible) {
        if (rule.scope.metrics.some((name) => metrics.get(name) === null && numbers?.includes(name) !== true))
          found.add(id);
      }
    }
    return (this.#possibleSwitches = [...found].slice(0, MAX_POSSIBLE_SWITCHES));
  }

  networkOf(rule: QuorumRule): QuorumNetwork & Pick<Input, 'places'> {
    return memoise(this.#networks, rule, () => {
      const checked = checkQuorumNetwork(rule, this.#coverage, this.#isNewFor(rule.status));
      const zones = [...new Set(checked.stations.flatMap(({ record }) => record.zones))];
      const shaking = isEarthquakeRule(rule)
        ? strongEarthquakeShaking(checked.stations, this.registry.zones)
        : undefined;
      return { ...checked, places: checked.stations.length === 0 ? [] : [{ zones, shaking }] };
    });
  }

  /** A quorum whose trigger rules are all inactive is itself inactive. */
  #checkTriggersActive(rule: QuorumRule, nowMs: number): Finding | undefined {
    const inactive = this.networkOf(rule).triggers.map((each) => checkRuleActive(each, nowMs, { trigger: each.id }));
    return inactive.includes(undefined)
      ? undefined
      : (inactive.find((each) => each?.level === 'warning') ?? inactive[0]);
  }

  #checkQuorum(rule: QuorumRule, states: DeviceStates | undefined, nowMs: number): readonly Finding[] {
    const network = this.networkOf(rule);
    const { triggers, findings, canReachQuorum: canAgree } = network;
    const missing = triggers.flatMap((each) =>
      each.kind === 'geofence' && !this.registry.zones.has(each.zone) ? each.zone : [],
    );
    const level = missing.length === triggers.length ? 'problem' : 'warning';
    const zones = missing.map((zone): Finding => ({ code: 'zone-missing', level, facts: { zone } }));
    if (!canAgree || states === undefined) return [...findings, ...zones];
    const isNew = this.#isNewFor(rule.status);
    const live = checkStationAvailability(rule, network, states, nowMs).map((each): Finding =>
      isNew ? { ...each, level: 'setup' } : each,
    );
    const units = triggers.flatMap((each) => checkImpliedUnit(each, this.#coverage.devicesOf(each.id).usable));
    return [...live, ...units, ...zones, ...findings];
  }

  /** Computed once per check rather than once per rule. */
  #lockedOutDevices(states: DeviceStates | undefined, nowMs: number): ReadonlySet<FleetDevice> {
    if (states === undefined) return new Set();
    if (this.#lockedOut?.states !== states || this.#lockedOut.nowMs !== nowMs) {
      const devices = new Set(this.registry.devices.filter((device) => isLockedOut(device, states, nowMs)));
      this.#lockedOut = { states, nowMs, devices };
    }
    return this.#lockedOut.devices;
  }

  #checkDevices(rule: DeviceRule, states: DeviceStates | undefined, nowMs: number): readonly Finding[] {
    return checkDeviceRuleHealth(rule, {
      ...this.#coverage.devicesOf(rule.id),
      ...this.#inputOf(rule),
      states,
      nowMs,
      lockedOut: this.#lockedOutDevices(states, nowMs),
      hasZone: (zone) => this.registry.zones.has(zone),
      isNewInstallation: this.#isNewFor(rule.status),
    });
  }

  #inputOf(rule: DeviceRule): Input {
    const devices = this.#coverage.devicesOf(rule.id);
    return memoise(this.#inputs, devices, () => {
      const eligible = devices.usable.filter((device) => canDeviceRaiseStatus(rule.status, device));
      // Simulated devices (status Exercise) are not reported as unmonitored.
      const isReal = ({ status }: FleetDevice): boolean => status === 'Actual';
      return {
        eligible,
        leftOut: {
          lacking: devices.lacking.filter(isReal),
          mistagged: devices.mistagged.filter(isReal),
          inTest: rule.status === 'Actual' ? devices.usable.filter(({ status }) => status === 'Test') : [],
          disabled: devices.disabled.filter(isReal),
        },
        places: [...new Set(eligible.map((device) => this.placeOfDevice(device)))],
      };
    });
  }

  #placeOf(zones: readonly string[], tags: readonly string[] = []): AlertLocation {
    return memoise(this.#places, `${zones.join()}|${tags.join()}`, () => ({ zones, tags }));
  }

  #isNewFor(status: CapStatus): boolean {
    return memoise(
      this.#isNew,
      status,
      () =>
        ![...this.registry.devices, ...(this.registry.disabledDevices ?? [])].some(
          (device) => device.metrics.size > 0 && canDeviceRaiseStatus(status, device),
        ),
    );
  }
}
