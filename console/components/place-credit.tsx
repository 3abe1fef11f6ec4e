import { GEONAMES_ATTRIBUTION } from '../../contracts/api/geonames-attribution.ts';
import { texts } from '../i18n/texts.ts';
import './place-credit.css';

export function PlaceAttribution() {
  const { source, licence } = GEONAMES_ATTRIBUTION;
  return (
    <p class="credit soft">
      {texts.value.frame.placeNames}: <a href={source.url}>{source.name}</a>, <a href={licence.url}>{licence.name}</a>
    </p>
  );
}
