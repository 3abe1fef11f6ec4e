import { existsSync, mkdirSync, readFileSync, closeSync, openSync, rmSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../usage-error.ts';
import { createFleetDevice, type DevicePlacement } from './create-device.ts';
import { formatFleet, parseFleet, type FleetDevice } from './fleet-device.ts';
import { writePrivateFile } from './write-private-file.ts';

/** The devices in one fleet file, persisted between runs and locked by one process at a time. */
export class FleetStore {
  readonly #path: string;
  readonly #devices: Map<string, FleetDevice>;
  readonly #lock: Disposable;

  constructor(path: string, devices: readonly FleetDevice[], lock: Disposable) {
    this.#path = path;
    this.#devices = new Map(devices.map((device) => [device.id, device]));
    this.#lock = lock;
  }

  has(deviceId: string): boolean {
    return this.#devices.has(deviceId);
  }

  /** Returns the devices for these placements in order, creating any that are missing. */
  ensureDevices(placements: readonly DevicePlacement[]): readonly FleetDevice[] {
    const before = this.#devices.size;
    const devices = placements.map((placement) => {
      const device = this.#devices.get(placement.id) ?? createFleetDevice(placement);
      this.#devices.set(device.id, device);
      return device;
    });
    if (this.#devices.size > before) this.#save();
    return devices;
  }

  /** Persists nonce high-water marks by device id. Nonces up to a mark may be used only after this returns. */
  reserveNonces(marks: ReadonlyMap<string, number>): void {
    for (const [deviceId, mark] of marks) {
      const device = this.#devices.get(deviceId);
      if (device !== undefined && mark > device.nonce_reserved) device.nonce_reserved = mark;
    }
    this.#save();
  }

  #save(): void {
    writePrivateFile(this.#path, formatFleet([...this.#devices.values()]));
  }

  [Symbol.dispose](): void {
    this.#lock[Symbol.dispose]();
  }
}

export function openFleetStore(path: string): FleetStore {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const lock = lockFleet(path);
  try {
    return new FleetStore(path, existsSync(path) ? loadFleet(path) : [], lock);
  } catch (error) {
    lock[Symbol.dispose]();
    throw error;
  }
}

function loadFleet(path: string): readonly FleetDevice[] {
  try {
    return parseFleet(readFileSync(path, 'utf8'));
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof z.ZodError)) throw error;
    const [issue] = error instanceof z.ZodError ? error.issues : [];
    const what = issue === undefined ? 'not JSON' : `${issue.path.join('.')}: ${issue.message}`;
    throw new UsageError(`${path} is not a fleet file (${what}): move it away, or give another folder with --fleet`);
  }
}

/** Locks the fleet file, because two processes signing with the same key would reuse nonces. */
function lockFleet(path: string): Disposable {
  const lockPath = `${path}.lock`;
  const holder = readHolder(lockPath);
  if (holder !== undefined && holder !== process.pid && isAlive(holder)) {
    throw new UsageError(
      `process ${holder} uses the fleet ${path}: wait for it to exit, or choose another folder with --fleet`,
    );
  }
  rmSync(lockPath, { force: true });
  const file = openSync(lockPath, 'wx', 0o600);
  writeSync(file, String(process.pid));
  closeSync(file);
  return { [Symbol.dispose]: () => rmSync(lockPath, { force: true }) };
}

function readHolder(lockPath: string): number | undefined {
  try {
    const pid = Number(readFileSync(lockPath, 'utf8'));
    return Number.isSafeInteger(pid) && pid > 0 ? pid : undefined;
  } catch {
    return undefined;
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}
