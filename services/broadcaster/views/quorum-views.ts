import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import { canAccessAnyZone } from '../../../core/alerts/alert-filter.ts';
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import { toPublicEarthquakeView, withoutZones, type PublicEarthquakeView } from '../../../core/alerts/public-view.ts';
import { restrictEvidenceToZones, matchAlertToZones } from '../../../core/alerts/warned-area.ts';
import { coarsenDevicePosition } from '../../../core/geo/coarsen.ts';
import type { Position } from '../../../core/geo/position.ts';
import { isForResidents } from '../../../core/residents/audience.ts';
import type { ResidentAudience } from './audience.ts';
import type { RegistrySubset } from './registry-lookup.ts';

/** The restricted views of one quorum transition. Audiences with the same access share one object. */
export class RestrictedQuorumViews {
  /** Undefined unless the alert is an earthquake. */
  readonly publicView: PublicEarthquakeView | undefined;
  readonly #transition: Transition;
  /** For each reading, the zones of its device. */
  readonly #readingZones: readonly (readonly string[])[];
  readonly #byVisibleParts = new Map<string, Transition>();
  #demoView: PublicEarthquakeView | undefined;

  /** @param wasPublic a public alert stays public to its end, even if its rule changes */
  constructor(transition: Transition, { rules, devices }: RegistrySubset, wasPublic = false) {
    this.#transition = transition;
    this.#readingZones = transition.evidence.readings.map(({ device }) => devices.get(device)?.zones ?? []);
    const isPublic = wasPublic || isEarthquake(transition, rules.get(transition.rule));
    this.publicView = isPublic ? toPublicEarthquakeView(transition) : undefined;
  }

  /** The position for clients without access to the first device, where a quorum without an origin is placed. */
  get maskedPosition(): Position | null {
    const { position, evidence } = this.#transition;
    return position === null || evidence.origin !== undefined ? position : coarsenDevicePosition(position);
  }

  forResidents(audience: ResidentAudience): PublicEarthquakeView | undefined {
    const view = this.publicView;
    const mode = audience === 'residents:on' ? 'on' : 'demo';
    if (view === undefined || !isForResidents(mode, view)) return undefined;
    return mode === 'on' ? view : (this.#demoView ??= withoutZones(view));
  }

  /** The view for a zone-limited recipient: the public one unless the earthquake lies in these zones. */
  forZones(zones: ReadonlySet<string>): Transition {
    const transition = this.#transition;
    const evidence = restrictEvidenceToZones(transition.evidence, zones);
    const { shaking } = evidence;
    const match = matchAlertToZones(zones, { zones: transition.zones, shaking });
    if (match === undefined && this.publicView !== undefined) return this.publicView;
    const isWarnedOnly = match === 'warned';
    const isVisible = this.#readingZones.map((deviceZones) => canAccessAnyZone(zones, deviceZones));
    const key = JSON.stringify([isWarnedOnly || isVisible.map(Number).join(''), shaking?.warned_zones]);
    const view =
      this.#byVisibleParts.get(key) ??
      (isWarnedOnly
        ? toPublicEarthquakeView({ ...transition, evidence })
        : {
            ...transition,
            position: isVisible[0] === true ? transition.position : this.maskedPosition,
            evidence: { ...evidence, readings: evidence.readings.filter((_, index) => isVisible[index]) },
          });
    this.#byVisibleParts.set(key, view);
    return view;
  }
}
