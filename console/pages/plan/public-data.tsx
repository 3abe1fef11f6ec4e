import type { DataCentre, PastEpicentres, PublicStations } from '../../../contracts/api/data-centres.ts';
import type { AsyncResource } from '../../api/use-resource.ts';
import { currentUrl } from '../../app/router.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { planTexts } from '../../i18n/plan.ts';
import { DataCentres } from './data-centres.tsx';

interface PublicDataProps {
  readonly centres: AsyncResource<{ items: DataCentre[] }>;
  readonly search: AsyncResource<PublicStations>;
  readonly past: AsyncResource<PastEpicentres>;
  readonly onSearch: () => void;
}

/** The choice of data centres, and what they returned. Changing the choice searches again. */
export function PublicData({ centres, search, past, onSearch }: PublicDataProps) {
  const t = planTexts.value;
  const chosen = centres.data.value?.items ?? [];
  const hasSearched = currentUrl.value.searchParams.has('public') && chosen.length > 0;
  const describePast = ({ items, problems }: PastEpicentres): string => {
    if (!chosen.some(({ catalogue }) => catalogue)) return t.noCatalogue;
    return items.length + problems.length === 0 ? t.noEarthquakes : problems.join(' ');
  };
  return (
    <>
      <h2>{t.publicStations}</h2>
      <p>{t.terms}</p>
      <DataCentres from={centres} onSaved={onSearch} />
      {chosen.length > 0 && (
        <button class="btn" onClick={onSearch}>
          {hasSearched ? t.findAgain : t.find}
        </button>
      )}
      {hasSearched && (
        <div role="status">
          <AsyncContent from={search}>
            {({ items, total, problems }) => (
              <p>
                {t.found(items.length, total)} {problems.join(' ')}
              </p>
            )}
          </AsyncContent>
          <AsyncContent from={past}>{(found) => <p>{describePast(found)}</p>}</AsyncContent>
        </div>
      )}
    </>
  );
}
