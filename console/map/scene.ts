import type { DeviceState } from '../../contracts/api/devices.ts';
import type { Severity } from '../../core/alerts/alert.ts';
import type { Position } from '../../core/geo/position.ts';
import type { Exposure } from '../../core/place-warning/assess.ts';
import type { IconName } from '../components/icon.tsx';
import type { WavePropagation } from '../components/arrivals.ts';
import type { IntensityArea } from './intensity-rings.ts';

/** Everything that the overlay draws above the base map. The list next to the map must convey the same information. */
export interface MapScene {
  readonly wave: WavePropagation | null;
  readonly intensity?: readonly IntensityArea[];
  readonly isExercise: boolean;
  readonly votes: readonly TriggeredStationMarker[];
  /** Active alerts other than the focused one. */
  readonly alerts: readonly AlertMarker[];
  readonly places: readonly PlaceMarker[];
  readonly devices: readonly DeviceMarker[];
  /** Compact mode for small maps: no station labels, countdowns or wave front. */
  readonly isSmall: boolean;
}

export interface TriggeredStationMarker {
  readonly id: string;
  readonly position: Position;
  readonly name: string;
  readonly order: number;
  /** Whether the station is among those that completed the quorum, which get a numbered badge. */
  readonly isNumbered: boolean;
  readonly severity: Severity;
  readonly value: string;
}

export interface AlertMarker {
  readonly id: string;
  readonly position: Position;
  readonly title: string;
  readonly icon: IconName;
  /** CSS class that sets the marker's colour. */
  readonly className: string;
}

export interface PlaceMarker {
  readonly id: string;
  readonly position: Position;
  readonly name: string;
  readonly isNamed: boolean;
  /** Set for a warned place that has a countdown. */
  readonly shaking?: Exposure | undefined;
}

export interface DeviceMarker {
  readonly id: string;
  readonly position: Position;
  /** The label; undefined for an unlabelled device, which other labels still avoid. */
  readonly name: string | undefined;
  readonly note: string | undefined;
  /** Undefined if the cluster layer draws the device's marker. */
  readonly state: DeviceState | undefined;
}
