/** Which topics need a message about an earthquake, and which of them can share one. */
import {
  boundingBoxesOfCircle,
  distanceToBoxM,
  mergeOverlappingBoxes,
  type BoundingBox,
} from '../../../../core/geo/box.ts';
import { distanceM, type Position } from '../../../../core/geo/position.ts';
import type { ZoneOutline } from '../../../../core/geo/zone-outline.ts';
import { assess, type Exposure } from '../../../../core/place-warning/assess.ts';
import { decide, isOngoing, type PlaceWarning } from '../../../../core/place-warning/decide.ts';
import type { Earthquake } from '../../../../core/place-warning/earthquake.ts';
import type { ResidentLanguage } from '../../../../core/residents/wording.ts';
import { MIN_WARNING_INTENSITY } from '../../../../core/seismology/intensity.ts';
import { cellOfTopic, cellsInBox, TOPIC_CLASSES, topicName, type TopicCell } from './topic-grid.ts';
import { arrivalField, toldOf, type TopicFields } from './topic-ledger.ts';

/** FCM's limit for one condition. */
const TOPICS_PER_REQUEST = 5;
/** Warnings for each language and version. Two languages then stay within the budget of an alert's first version. */
export const MAX_REQUESTS = 250;
/** Cells share a text only if its countdown is at most this much too short for the farthest. */
const MAX_ARRIVAL_SPREAD_MS = 10_000;

export interface TopicWarning {
  readonly topic: string;
  readonly centre: Position;
  readonly warning: PlaceWarning;
  /** The cell's deadline, or the earlier one of a message that it shared. Only in a located, ongoing warning. */
  readonly arrivalMs: number | undefined;
}

export type TopicBatch = [TopicWarning, ...TopicWarning[]];

/** One version of an earthquake, as it concerns topics. */
export class EarthquakeTopics {
  readonly #ledger: TopicFields;
  readonly #cells: readonly { readonly cell: TopicCell; readonly centre: Position; readonly exposure: Exposure }[];

  /** @param zones limits new cells to those near these zones; null for no limit */
  constructor(earthquake: Earthquake, zones: readonly ZoneOutline[] | null, ledger: TopicFields) {
    this.#ledger = ledger;
    const cells = new Map<string, TopicCell>();
    for (const cell of cellsAround(earthquake)) cells.set(cell.key, cell);
    for (const { key, box } of zones === null ? [] : cells.values()) {
      const { centre, radiusM } = enclosingCircle(box);
      if (zones?.some((zone) => zone.distanceM(centre, radiusM) <= radiusM) === false) cells.delete(key);
    }
    for (const cell of [...ledger.keys()].flatMap((name) => cellOfTopic(name) ?? [])) cells.set(cell.key, cell);
    // Several minimum intensities share a box.
    const exposures = new Map<string, Exposure>();
    this.#cells = [...cells.values()].map((cell) => {
      const { box } = cell;
      const { centre, radiusM } = enclosingCircle(box);
      const id = `${centre.lat},${centre.lon}`;
      const exposure =
        exposures.get(id) ??
        assess(earthquake, {
          nearestM: (from) => distanceToBoxM(box, from),
          farthestM: (from) => distanceM(from, centre) + radiusM,
        });
      exposures.set(id, exposure);
      return { cell, centre, exposure };
    });
  }

  /** Earliest arrival first, then the strongest shaking. */
  decide(language: ResidentLanguage, nowMs: number): readonly TopicWarning[] {
    return this.#cells
      .map(({ cell: { key, minClass }, centre, exposure }) => {
        const topic = topicName(language, key);
        const warning = decide(exposure, toldOf(this.#ledger, topic), { minIntensity: minClass, drills: true }, nowMs);
        const deadlineMs = isOngoing(warning) ? warning.deadlineMs : undefined;
        const arrivalMs =
          deadlineMs && Math.floor(Math.min(deadlineMs, this.#ledger.get(arrivalField(topic)) ?? Infinity));
        return { topic, centre, warning, arrivalMs };
      })
      .filter(({ warning }) => warning.phase !== 'none' || warning.announce !== undefined)
      .sort((a, b) => (a.arrivalMs ?? 0) - (b.arrivalMs ?? 0) || (b.warning.level ?? 0) - (a.warning.level ?? 0));
  }
}

/** Groups topics that can share one message, in their order. Warnings beyond `MAX_REQUESTS` are dropped, and ends go last. */
export function batchTopics(topics: readonly TopicWarning[]): readonly TopicBatch[] {
  const batches: TopicBatch[] = [];
  const openByText = new Map<string, TopicBatch>();
  for (const each of topics) {
    const { announce, isResumed, loudness, level, summaryLevel, isLate, isNews, deadlineMs = 0 } = each.warning;
    const text = [announce, isResumed, isNews, loudness, level, announce === 'closing' ? summaryLevel : isLate].join();
    const open = openByText.get(text);
    const spreadMs = deadlineMs - (open?.[0].arrivalMs ?? Infinity);
    if (open !== undefined && open.length < TOPICS_PER_REQUEST && spreadMs <= MAX_ARRIVAL_SPREAD_MS) open.push(each);
    else {
      const batch: TopicBatch = [each];
      batches.push(batch);
      openByText.set(text, batch);
    }
  }
  return [
    ...batches.filter(([{ warning }]) => isOngoing(warning)).slice(0, MAX_REQUESTS),
    ...batches.filter(([{ warning }]) => !isOngoing(warning)),
  ];
}

/** At least the cells that the earthquake concerns, some of them several times. */
function* cellsAround({ purpose, shaking, warning_history: history }: Earthquake): Generator<TopicCell> {
  for (const minClass of TOPIC_CLASSES) {
    // A drill does not depend on a phone's minimum.
    const reach = purpose === 'drill' ? MIN_WARNING_INTENSITY : minClass;
    const discs = (shaking?.warned ?? []).flatMap(({ lat, lon, rings }) => {
      const index = rings.findLastIndex(({ intensity }) => intensity >= reach);
      const inner = rings[index];
      if (inner === undefined) return [];
      // Between two rings the intensity is interpolated, so the class can extend towards the next one.
      return [{ lat, lon, radius_m: (inner.intensity === reach ? inner : (rings[index + 1] ?? inner)).radius_m }];
    });
    const all = reach === MIN_WARNING_INTENSITY ? [...discs, ...(history?.reached ?? [])] : discs;
    for (const box of mergeOverlappingBoxes(all.flatMap((disc) => boundingBoxesOfCircle(disc, disc.radius_m))))
      yield* cellsInBox(minClass, box);
  }
}

function enclosingCircle({ west, south, east, north }: BoundingBox): { centre: Position; radiusM: number } {
  const centre = { lat: (south + north) / 2, lon: (west + east) / 2 };
  return { centre, radiusM: Math.max(...[south, north].map((lat) => distanceM(centre, { lat, lon: west }))) };
}
