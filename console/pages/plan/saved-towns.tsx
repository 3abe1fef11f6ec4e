import type { NamedRef } from '../../../contracts/api/common.ts';
import { navigate } from '../../app/router.ts';
import { SelectField } from '../../components/form.tsx';
import { planTexts } from '../../i18n/plan.ts';

interface SavedTownsProps {
  readonly places: readonly NamedRef[];
  readonly chosen: NamedRef | undefined;
}

/** Lets users who may not add a town choose one of the saved towns. */
export function SavedTowns({ places, chosen }: SavedTownsProps) {
  const t = planTexts.value;
  if (chosen === undefined) return <p>{t.noSavedTown}</p>;
  return (
    <SelectField
      label={t.tools.town}
      value={chosen.id}
      options={places.map(({ id, name }) => [id, name])}
      onValueChange={(id) => navigate(`/plan?place=${id}`)}
    />
  );
}
