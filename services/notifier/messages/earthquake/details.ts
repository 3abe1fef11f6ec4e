import type { PublicEarthquakeView } from '../../../../core/alerts/public-view.ts';
import type { ZoneOutline } from '../../../../core/geo/zone-outline.ts';
import type { PlaceWarning } from '../../../../core/place-warning/decide.ts';
import type { OfficialListing } from '../../../../core/place-warning/earthquake.ts';
import type { ShakingEstimate } from '../../../../core/seismology/shaking.ts';
import type { OutgoingMessage } from '../message.ts';

export interface AffectedPlace {
  /** Place name; undefined for a subscriber's location outside any town. */
  readonly name: string | undefined;
  readonly isOwn: boolean;
  /** Modified Mercalli intensity for machines, with decimals: the warning's or, once the alert has ended, the final one. */
  readonly intensity: number | undefined;
  readonly warning: PlaceWarning;
}

export interface EarthquakeDetails {
  /** When the alert was raised, by the platform's clock, which devices cannot skew. */
  readonly raisedMs: number;
  /** For operators and machines. Residents get only `warning.magnitude`. */
  readonly magnitude: number | undefined;
  /** Residents get this instead, once it is known. */
  readonly official?: OfficialListing | undefined;
  readonly magnitudeRange: ShakingEstimate['magnitude_range'];
  readonly isForResidents?: boolean;
  /** Such as `Earthquake near Ometepec.`, for a message whose title names only the recipient's place. */
  readonly source?: string | undefined;
  /** True if a shaking estimate exists or is pending. */
  readonly isEstimated: boolean;
  readonly isLocated: boolean;
  /** True unless the recipient has had a message about this earthquake. */
  readonly isFirst: boolean;
  /** For a subscriber's location or the recipient's zones; without either, for the whole warned area. */
  readonly warning: PlaceWarning;
  /** Until when any warned place may be shaking, in Unix milliseconds. */
  readonly lastEndsMs: number;
  /** From then on, none of the recipient's places can be shaking, whatever the stations' clocks say. */
  readonly surelyOverMs: number;
  /** Places to mention, the recipient's own first. */
  readonly places: readonly AffectedPlace[];
}

/** An earthquake for a channel that addresses phones by area. */
export interface AppEarthquake {
  readonly view: PublicEarthquakeView;
  /** The zones that the route is limited to; null for none. */
  readonly zones: readonly ZoneOutline[] | null;
  /** True if it was cancelled without being a false alarm, so the waves may still be on their way. */
  readonly isUnwatched?: boolean;
  readonly official?: OfficialListing | undefined;
}

export interface AppMessage extends OutgoingMessage {
  readonly earthquake?: AppEarthquake | undefined;
}
