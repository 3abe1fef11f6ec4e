import type { Position } from '../geo/position.ts';
import type { Earthquake } from '../place-warning/earthquake.ts';

export interface Vote {
  readonly position: Position;
  readonly ms: number;
  /** The station's peak acceleration in the alert's first version, and in any. Undefined if the rule measured none. */
  readonly peakMS2?: { readonly first: number; readonly highest: number } | undefined;
}

export interface RaisedAlert {
  /** Its last version. */
  readonly earthquake: Earthquake & { readonly raisedMs: number };
  /** The triggers that raised it. */
  readonly votes: readonly Vote[];
  /** It was found afterwards, in readings that came too late for a warning. */
  readonly isPast?: boolean;
}
