import type { Device } from '../../../contracts/api/devices.ts';
import type { Probe } from './probe.ts';

/** The value that a panel is about. */
export interface ShownValue {
  readonly device: Device;
  readonly probe: Probe;
  readonly at: string | null;
  readonly isStale: boolean;
  /** The last request for the value failed. */
  readonly isUnreachable: boolean;
  /** The history is loaded again when this changes. */
  readonly revision: number;
  readonly onChanged: () => void;
}
