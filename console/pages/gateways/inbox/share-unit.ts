/** One choice of a unit for all equal fields. The row in which it is first made leads, and the others follow it. */
import type { InboxRow } from './drafts.ts';
import { sentValuesOf, withUnitChosen, type SentValue } from './sent-values.ts';
import type { ChangeRows } from './use-rows.ts';

export interface SharedUnit {
  /** How many other sensors have taken the unit that was chosen here. */
  readonly countFollowers: () => number;
  readonly choose: (unit: string | null) => void;
  /** Gives the followers their first units back. */
  readonly release: () => void;
}

export function shareUnit(rows: readonly InboxRow[], change: ChangeRows, own: InboxRow, chosen: SentValue): SharedUnit {
  const leaderOf = ({ draft }: InboxRow): string | undefined => draft.unitLeaders.get(chosen.field);
  /** Equal fields have the same name and unit, so a battery in volts never leads one in percent. */
  const findEqual = (leaders: readonly (string | undefined)[]) =>
    rows
      .filter((row) => row !== own && !row.draft.resume && leaders.includes(leaderOf(row)))
      .flatMap((row) => sentValuesOf(row.sensor, row.draft.fields).map((sent) => ({ row, sent })))
      .filter(({ sent }) => sent.field === chosen.field && sent.unit === chosen.unit && sent.unmapped !== undefined);
  const setUnit = (row: InboxRow, sent: SentValue, unit: string | null, leader: InboxRow): void => {
    const unitLeaders = new Map(row.draft.unitLeaders).set(sent.field, leader.key);
    change([row], { fields: withUnitChosen(row.draft.fields, sent, unit), unitLeaders });
  };
  return {
    countFollowers: () => (leaderOf(own) === own.key ? findEqual([own.key]).length : 0),
    choose: (unit) => {
      setUnit(own, chosen, unit, own);
      change([own], { isEdited: true, isSelected: true });
      for (const { row, sent } of findEqual([own.key, undefined])) setUnit(row, sent, unit, own);
    },
    release: () => {
      for (const { row, sent } of findEqual([own.key]))
        setUnit(row, sent, sent.proposedUnit ?? sent.unmapped?.unit ?? null, row);
    },
  };
}
