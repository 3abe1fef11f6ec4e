import type { Alert } from '../../../contracts/api/alerts.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { Place } from '../../../contracts/api/zones-and-rules.ts';
import { severityIcon } from '../../components/icon.tsx';
import { CROWD } from '../../map/crowd.ts';
import type { Scene, SceneAlert, Vote } from '../../map/scene.ts';
import { intensityAreas } from '../../map/intensity-rings.ts';
import { scenePlacesOf } from '../../map/scene-of-alert.ts';
import { positionOf } from '../../components/arrivals.ts';
import { formatMagnitude } from '../../components/earthquake.ts';
import { reader } from '../../i18n/texts.ts';

interface Known {
  readonly focus: Alert | undefined;
  readonly alerts: readonly Alert[];
  readonly votes: readonly Vote[];
  readonly places: readonly Place[];
  readonly devices: readonly MapDevice[];
  /** By device. */
  readonly notes: ReadonlyMap<string, string>;
}

/** More names would be in the way of one another, and of the one that matters. */
const MOST_NAMED = 60;
/** Of those that the list has at the top. */
const MOST_ALERTS = 50;

export function sceneOf({ focus, alerts, votes, places, devices, notes }: Known): Scene {
  const wave = focus?.wave ?? null;
  const voters = new Set(votes.map(({ id }) => id));
  const isCrowded = devices.length >= CROWD;
  const areAllNamed = focus === undefined && devices.length <= MOST_NAMED;
  let named = 0;
  const told = devices.flatMap(({ id, name, state, position }) => {
    if (position === null || voters.has(id)) return [];
    const isNamed = (state === 'silent' || areAllNamed) && named < MOST_NAMED;
    if (isNamed) named++;
    else if (isCrowded) return [];
    return {
      id,
      position: positionOf(position),
      name: isNamed ? (name ?? id) : undefined,
      note: isNamed && state === 'silent' ? notes.get(id) : undefined,
      state: isCrowded ? undefined : state,
    };
  });
  return {
    wave,
    intensity: intensityAreas(focus?.shaking),
    isExercise: focus !== undefined && focus.status !== 'Actual',
    votes,
    alerts: alerts
      .filter(({ id }) => id !== focus?.id)
      .slice(0, MOST_ALERTS)
      .flatMap(markOf),
    places: scenePlacesOf(focus, places),
    devices: told,
    isSmall: false,
  };
}

/** What has no place is in the list alone. */
function markOf({ id, position, severity, status, headline, device, shaking }: Alert): readonly SceneAlert[] {
  if (position === null) return [];
  const look = status === 'Actual' ? `sev-${severity.toLowerCase()}` : 'is-exercise sev-severe';
  const icon = severityIcon(severity, status);
  const size = shaking?.magnitude === undefined ? '' : ` ${formatMagnitude(shaking.magnitude, reader.value.locale)}`;
  return [{ id, position: positionOf(position), title: device?.name ?? `${headline}${size}`, icon, look }];
}
