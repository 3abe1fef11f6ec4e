import type { CoverageReport } from '../../../contracts/api/coverage.ts';
import { ASSUMED_LATENCY_S, type WarningBand } from '../../../core/places/warning-times.ts';
import { texts } from '../../i18n/texts.ts';

/** How much warning each named place would get. */
export function WarningTimes({ places }: { readonly places: NonNullable<CoverageReport['places']> }) {
  const { coverage: t, alert } = texts.value;
  const timeOf = ({ min_s: minS, max_s: maxS }: WarningBand): string => {
    if (maxS === 0) return t.noWarning;
    return minS === maxS ? alert.in(maxS) : t.range(String(minS), String(maxS), 's');
  };
  return (
    <>
      <h2 class="group">
        {t.warningTimes} <span>{t.byDistance}</span>
      </h2>
      {places.map(({ id, name, warning }) => (
        <div key={id} class="warning">
          <h3>{name}</h3>
          {warning.length === 0 && <p class="small">{t.noneDetected}</p>}
          {warning.length > 0 && (
            <dl>
              {warning.map((band) => (
                <div key={band.to_km}>
                  <dt>{t.range(String(band.from_km), String(band.to_km), 'km')}</dt>
                  <dd>{timeOf(band)}</dd>
                </div>
              ))}
            </dl>
          )}
        </div>
      ))}
      <p class="nothing">
        {places.length === 0 ? t.noPlaces : t.warningHint(ASSUMED_LATENCY_S)}{' '}
        <a href="/settings/places">{t.managePlaces}</a>
      </p>
    </>
  );
}
