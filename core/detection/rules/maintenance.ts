/** A device's maintenance period, in Unix microseconds. `untilUs` is exclusive. */
export interface MaintenanceWindow {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** The latest maintenance period of each device that has a current or recent one. */
export type MaintenanceByDevice = ReadonlyMap<string, MaintenanceWindow>;

export const NO_MAINTENANCE: MaintenanceByDevice = new Map();

/** The device's period if it contains this time. */
export function maintenanceAt(
  maintenance: MaintenanceByDevice | undefined,
  device: string | undefined,
  timeUs: number,
): MaintenanceWindow | undefined {
  const window = device === undefined ? undefined : maintenance?.get(device);
  return window !== undefined && window.fromUs <= timeUs && timeUs < window.untilUs ? window : undefined;
}
