/** The lines of a story that only the alert of a quorum rule has. */
import type { AlertDetails, AlertTransition } from '../../../contracts/api/alerts.ts';
import type { Texts } from '../../i18n/en.ts';
import { formatMagnitude } from '../earthquake.ts';
import { lineAt, type StoryLine, type Wording } from './story-model.ts';

/** Beyond this many stations triggering after the quorum, they are summarised in one line. */
const MAX_EXTRA_STATIONS = 5;
const MAX_ARRIVALS = 3;
/** The magnitude is revised about once a second. The story shows steps of this size, and the last value. */
const MAGNITUDE_STEP = 0.5;

/** The origin, and the stations that triggered. */
export function triggerLinesOf({ wave, witnesses, transitions, agreement }: AlertDetails, { t }: Wording): StoryLine[] {
  const votes = witnesses.flatMap(({ name, id, vote }) =>
    vote === null || id === null ? [] : { ...vote, id, device: name ?? id },
  );
  // Stations that triggered on the same sample keep this order in the story.
  votes.sort((a, b) => a.order - b.order);
  const needed = agreement?.needed ?? 0;
  const isByVotes = agreement?.strong_motion !== true && votes.every((vote) => vote.before_origin !== true);
  // Messages arrive out of onset order, so the quorum is that of the first version. Its hidden stations are not listed.
  const first = transitions[0]?.evidence.readings.map(({ device }) => device) ?? [];
  const raising = votes.filter(({ id }) => first.includes(id)).slice(0, needed);
  const quorum = raising.length === needed ? raising : votes.filter(({ order }) => order <= needed);
  const completing = raising.length === needed ? raising.at(-1) : votes.find(({ order }) => order === needed);
  const more = votes.filter((vote) => !quorum.includes(vote) && vote.before_origin !== true);
  // In a dense network, a line per station would bury the other events.
  const isSummarised = more.length > MAX_EXTRA_STATIONS;
  const describeVote = ({ id, device, before_origin: isEarly }: (typeof votes)[number]): string => {
    if (isEarly) return t.earthquake.triggeredBeforeOrigin(device);
    return isByVotes && id === completing?.id
      ? t.alertPage.quorumReached(device, needed)
      : t.alertPage.triggered(device);
  };
  const listed = isSummarised ? votes.filter((vote) => !more.includes(vote)) : votes;
  const lastMs = Math.max(...more.map(({ at }) => Date.parse(at)));
  return [
    ...(wave === null ? [] : [lineAt(wave.at, 'fact', t.alertPage.originTime)]),
    ...listed.map((vote) => lineAt(vote.at, 'fact', describeVote(vote))),
    ...(isSummarised ? [{ kind: 'fact', atMs: lastMs, title: t.alertPage.moreTriggered(more.length) } as const] : []),
  ];
}

/** The revisions of the estimate, and the arrivals of the S wave. */
export function estimateLinesOf(
  { transitions, state, places = [] }: AlertDetails,
  { t, settings }: Wording,
): StoryLine[] {
  const reached = state === 'cancelled' ? [] : places.slice(0, MAX_ARRIVALS);
  return [
    ...revisionsOf(transitions, t, settings.locale),
    ...reached.flatMap(({ name, arrives_at: at }) =>
      at === null ? [] : lineAt(at, 'fact', t.earthquake.sWaveReaches(name)),
    ),
  ];
}

/** Lines for the epicentre's first location and for significant magnitude revisions. */
function revisionsOf(transitions: readonly AlertTransition[], t: Texts, locale: string): StoryLine[] {
  const magnitudes = transitions.map(({ evidence }) => evidence.shaking?.magnitude);
  const last = magnitudes.findLast((magnitude) => magnitude !== undefined);
  const settledIndex = magnitudes.findLastIndex((magnitude) => magnitude !== undefined && magnitude !== last) + 1;
  const locatedIndex = transitions.findIndex(({ evidence }) => evidence.origin !== undefined);
  let shown: number | undefined;
  return transitions.flatMap(({ decided_at: at }, index) => {
    const lines = index > 0 && index === locatedIndex ? [t.earthquake.located] : [];
    const magnitude = magnitudes[index];
    if (magnitude !== undefined && magnitude !== shown) {
      if (shown === undefined || index >= settledIndex || Math.abs(magnitude - shown) >= MAGNITUDE_STEP) {
        lines.push(t.earthquake.magnitudeIs(formatMagnitude(magnitude, locale)));
        shown = magnitude;
      }
    }
    return lines.map((text) => lineAt(at, 'fact', text));
  });
}
