import type { PastEpicentres } from '../../../contracts/api/data-centres.ts';
import type { Position } from '../../../core/geo/position.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { SelectField } from '../../components/form.tsx';
import { formatKm, formatNumber } from '../../format/measures.ts';
import { planTexts } from '../../i18n/plan.ts';
import { userLocale } from '../../i18n/texts.ts';
import { formatPositions } from './plan-text.ts';

type PastEpicentre = PastEpicentres['items'][number];

/** Compares positions as the plan's link stores them, which is rounded. */
export const findPastEpicentre = (items: readonly PastEpicentre[], at: Position | undefined) =>
  at && items.find(({ position }) => formatPositions([pointToPosition(position)]) === formatPositions([at]));

export const labelEpicentre = ({ magnitude, time }: PastEpicentre): string =>
  `M${formatNumber(magnitude, userLocale.value.locale, 1)} (${time.slice(0, 4)})`;

function describeEpicentre(epicentre: PastEpicentre): string {
  const distance = formatKm(epicentre.distance_km * 1000, userLocale.value.locale);
  return [labelEpicentre(epicentre), distance, epicentre.region].filter(Boolean).join(' · ');
}

interface PastEpicentreFieldProps {
  readonly items: readonly PastEpicentre[];
  readonly selected: PastEpicentre | undefined;
  readonly onChoose: (at: Position) => void;
}

export function PastEpicentreField({ items, selected, onChoose }: PastEpicentreFieldProps) {
  const t = planTexts.value;
  if (items.length === 0) return null;
  const choose = (index: string): void => {
    const chosen = items[Number(index)];
    if (chosen !== undefined) onChoose(pointToPosition(chosen.position));
  };
  return (
    <SelectField
      label={t.pastEpicentre}
      value={selected === undefined ? -1 : items.indexOf(selected)}
      options={items.map((each, index) => [index, describeEpicentre(each)])}
      onValueChange={choose}
    >
      {selected === undefined && <option value={-1}>{t.otherEpicentre}</option>}
    </SelectField>
  );
}
