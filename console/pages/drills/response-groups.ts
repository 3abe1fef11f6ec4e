import type { DrillParticipant } from '../../../contracts/api/drills.ts';

/** Drill response statistics for one channel or zone. */
export interface ResponseGroup {
  readonly name: string;
  readonly people: number;
  readonly answered: number;
  /** Median response time in seconds; undefined if no participant has responded. */
  readonly medianS: number | undefined;
}

/** Groups participants, counting each in every group that `namesOf` returns. Sorted by lowest response rate. */
export function groupResponses(
  participants: readonly DrillParticipant[],
  namesOf: (participant: DrillParticipant) => readonly string[],
): readonly ResponseGroup[] {
  const groups = new Map<string, DrillParticipant[]>();
  for (const participant of participants) {
    for (const name of namesOf(participant)) groups.set(name, [...(groups.get(name) ?? []), participant]);
  }
  return [...groups]
    .map(([name, people]): ResponseGroup => {
      const times = people.flatMap(({ after_s: afterS }) => (afterS === null ? [] : [afterS])).sort((a, b) => a - b);
      return { name, people: people.length, answered: times.length, medianS: times[Math.ceil(times.length / 2) - 1] };
    })
    .sort((a, b) => a.answered / a.people - b.answered / b.people || b.people - a.people);
}
