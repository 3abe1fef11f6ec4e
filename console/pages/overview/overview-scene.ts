import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { severityIcon } from '../../components/icon.tsx';
import { MIN_DEVICES_TO_CLUSTER } from '../../map/clustering.ts';
import type { MapScene, SceneAlert, TriggeredStation } from '../../map/scene.ts';
import { intensityAreas } from '../../map/intensity-rings.ts';
import { toScenePlaces } from '../../map/alert-scene.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { formatMagnitude } from '../../components/earthquake.ts';
import { userLocale } from '../../i18n/texts.ts';

interface SceneInput {
  readonly focus: Alert | undefined;
  readonly alerts: readonly Alert[];
  readonly votes: readonly TriggeredStation[];
  readonly places: readonly Place[];
  readonly devices: readonly MapDevice[];
  /** Problem descriptions by device id. */
  readonly notes: ReadonlyMap<string, string>;
}

/** Maximum labelled devices; more labels would crowd out the important ones. */
const MAX_LABELS = 60;
/** Maximum alert markers, taken from the top of the list. */
const MAX_ALERTS = 50;

export function buildOverviewScene({ focus, alerts, votes, places, devices, notes }: SceneInput): MapScene {
  const wave = focus?.wave ?? null;
  const triggered = new Set(votes.map(({ id }) => id));
  const isClustered = devices.length >= MIN_DEVICES_TO_CLUSTER;
  const areAllNamed = focus === undefined && devices.length <= MAX_LABELS;
  let named = 0;
  const markers = devices.flatMap(({ id, name, state, position }) => {
    if (position === null || triggered.has(id)) return [];
    const isNamed = (state === 'silent' || areAllNamed) && named < MAX_LABELS;
    if (isNamed) named++;
    else if (isClustered) return [];
    return {
      id,
      position: pointToPosition(position),
      name: isNamed ? (name ?? id) : undefined,
      note: isNamed && state === 'silent' ? notes.get(id) : undefined,
      state: isClustered ? undefined : state,
    };
  });
  return {
    wave,
    intensity: intensityAreas(focus?.shaking),
    isExercise: focus !== undefined && focus.status !== 'Actual',
    votes,
    alerts: alerts
      .filter(({ id }) => id !== focus?.id)
      .slice(0, MAX_ALERTS)
      .flatMap(markOf),
    places: toScenePlaces(focus, places),
    devices: markers,
    isSmall: false,
  };
}

/** An alert without a position gets no marker and appears only in the list. */
function markOf({ id, position, severity, status, headline, device, shaking }: Alert): readonly SceneAlert[] {
  if (position === null) return [];
  const look = status === 'Actual' ? `sev-${severity.toLowerCase()}` : 'is-exercise sev-severe';
  const icon = severityIcon(severity, status);
  const size =
    shaking?.magnitude === undefined ? '' : ` ${formatMagnitude(shaking.magnitude, userLocale.value.locale)}`;
  return [
    { id, position: pointToPosition(position), title: device?.name ?? `${headline}${size}`, icon, className: look },
  ];
}
