import type { DeviceState } from '../../contracts/api/devices.ts';
import type { Severity } from '../../core/alerts/alert.ts';
import type { Position } from '../../core/geo/position.ts';
import type { IconName } from '../components/icon.tsx';
import type { Wave } from '../components/arrivals.ts';
import type { ShakingPeriod } from '../components/earthquake.ts';
import type { IntensityArea } from './intensity-rings.ts';

/** What lies above the map in words and shapes; the list beside the map says the same. */
export interface Scene {
  /** The alert that it is about. */
  readonly wave: Wave | null;
  readonly intensity?: readonly IntensityArea[];
  readonly isExercise: boolean;
  readonly votes: readonly Vote[];
  /** Others than the one that it is about. */
  readonly alerts: readonly SceneAlert[];
  readonly places: readonly ScenePlace[];
  /** Devices that have something to say, and perhaps a label. */
  readonly devices: readonly SceneDevice[];
  /** Without words beside the votes: for a small map. */
  readonly isSmall: boolean;
  /** About which somebody wants to hear. */
  readonly area?: SceneArea | undefined;
}

export interface SceneArea {
  readonly position: Position;
  readonly radiusM: number;
}

export interface Vote {
  readonly id: string;
  readonly position: Position;
  readonly name: string;
  readonly order: number;
  /** One of the stations that completed the quorum. */
  readonly isNumbered: boolean;
  readonly severity: Severity;
  readonly value: string;
}

export interface SceneAlert {
  readonly id: string;
  readonly position: Position;
  readonly title: string;
  readonly icon: IconName;
  /** Class of its colour. */
  readonly look: string;
}

export interface ScenePlace {
  readonly id: string;
  readonly position: Position;
  readonly name: string;
  readonly isNamed: boolean;
  /** For the countdown of a warned place. */
  readonly shaking?: ShakingPeriod | undefined;
}

export interface SceneDevice {
  readonly id: string;
  readonly position: Position;
  /** Undefined for one that is only in the way of labels. */
  readonly name: string | undefined;
  readonly note: string | undefined;
  /** Undefined for one that is drawn below, in a large fleet. */
  readonly state: DeviceState | undefined;
}
