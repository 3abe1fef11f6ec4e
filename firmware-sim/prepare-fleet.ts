import { join } from 'node:path';
import { APPLIANCE_PLACEMENTS } from './appliances/appliances.ts';
import type { AttackChoice } from './attack/attack-kind.ts';
import { planAttackers, type PlannedAttacker } from './attack/plan-attackers.ts';
import { scanRecording, type RecordingMetadata } from './replay/scan-recording.ts';
import { hasSybilAttack } from './scenarios/field/field-scenario.ts';
import { sybilSiteIndexes } from './scenarios/field/sybil-sites.ts';
import type { DevicePlacement } from './fleet/create-device.ts';
import { openFleetStore, type FleetStore } from './fleet/fleet.ts';
import type { FleetDevice } from './fleet/fleet-device.ts';
import { placeDemoFleet } from './fleet/place-demo-fleet.ts';
import { placeReplayFleet } from './fleet/place-replay-fleet.ts';
import { placeScenarioFleet } from './fleet/place-scenario-fleet.ts';

export interface PreparedFleet<Survey> {
  readonly fleet: FleetStore;
  readonly devices: readonly FleetDevice[];
  /** Display names, by device id. */
  readonly names: ReadonlyMap<string, string | undefined>;
  /** `reserved` holds one device per attacker, in the same order. */
  readonly attackers: readonly PlannedAttacker[];
  readonly reserved: readonly FleetDevice[];
  readonly survey: Survey;
}

interface ScenarioFleetOptions {
  readonly folder: string;
  readonly deviceCount: number;
  readonly seed: number;
  /** Scenario name, which determines the devices' locations and owners. */
  readonly scenario: string;
  /** Whether to add the demo's slow sensors after the accelerometers. */
  readonly appliances?: boolean | undefined;
  readonly attack: AttackChoice;
}

interface ReplayFleetOptions {
  readonly folder: string;
  readonly path: string;
  readonly attack: AttackChoice;
}

/** Opens the scenario fleet and creates any missing devices. The caller must dispose the fleet. */
export function prepareScenarioFleet({
  folder,
  deviceCount,
  seed,
  scenario,
  appliances,
  attack,
}: ScenarioFleetOptions): PreparedFleet<undefined> {
  const stations = scenario === 'demo' ? placeDemoFleet(deviceCount) : undefined;
  const sybils = hasSybilAttack(scenario) ? sybilSiteIndexes(seed, deviceCount) : undefined;
  const square = placeScenarioFleet(deviceCount, seed, sybils);
  const fleet = openFleetStore(join(folder, 'sim.json'));
  const isKnown = (placements: readonly DevicePlacement[]): boolean => placements.some(({ id }) => fleet.has(id));
  // A demo installed by an earlier release has registered the square fleet, which would go offline if it were replaced.
  const placements = stations !== undefined && (isKnown(stations) || !isKnown(square)) ? stations : square;
  const others = appliances === true ? APPLIANCE_PLACEMENTS : [];
  return { fleet, ...addDevices(fleet, [...placements, ...others], attack), survey: undefined };
}

/** Opens the replay fleet and creates any missing devices of this recording. The caller must dispose the fleet. */
export async function prepareReplayFleet({
  folder,
  path,
  attack,
}: ReplayFleetOptions): Promise<PreparedFleet<RecordingMetadata>> {
  const survey = await scanRecording(path);
  const placements = placeReplayFleet(path, survey.deviceIds);
  const fleet = openFleetStore(join(folder, 'openeew.json'));
  return { fleet, ...addDevices(fleet, placements, attack), survey };
}

function addDevices(fleet: FleetStore, placements: readonly DevicePlacement[], attack: AttackChoice) {
  const attackers = planAttackers(attack, placements.length);
  const added = fleet.ensureDevices([...placements, ...placeAttackedFleet(attackers)]);
  return {
    devices: added.slice(0, placements.length),
    names: new Map(placements.map(({ id, name }) => [id, name])),
    attackers,
    reserved: added.slice(placements.length),
  };
}

/** Offshore, far from the legitimate devices, so that attackers' devices do not affect earthquake detection. */
const LOCATION = { lat: 15.5, lon: -101.5 } as const;

/** Places the devices reserved for attackers. They are registered like any other device. */
function placeAttackedFleet(attackers: readonly PlannedAttacker[]): readonly DevicePlacement[] {
  return attackers.map(({ deviceId }) => ({
    id: deviceId,
    site: `site-${deviceId}`,
    owner: `owner-${deviceId}`,
    ...LOCATION,
  }));
}
