import { GEONAMES_ATTRIBUTION } from '../../../contracts/api/geonames-attribution.ts';
import { localiseTownName } from '../../../core/places/town-names.ts';
import { html, type SafeHtml } from '../../../platform/sending/mail/html.ts';
import type { AlertMessageContent } from './alert-content.ts';
import { emailLink } from './email-layout.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';

interface FooterLines {
  readonly text: readonly string[];
  readonly html: readonly SafeHtml[];
}

/** Whether the title or the text names a place from the gazetteer. */
export const mentionsPlaceNames = ({ alert, title, hasPlaceNames }: AlertMessageContent, language: Language): boolean =>
  hasPlaceNames === true || (alert.near !== null && title.includes(localiseTownName(alert.near.name, language)));

/** The attribution for an email's footer; empty if the email has no place names. */
export function placeNameAttribution(hasPlaceNames: boolean, language: Language): FooterLines {
  if (!hasPlaceNames) return { text: [], html: [] };
  const { source, licence } = GEONAMES_ATTRIBUTION;
  const { placeNames } = NOTIFICATION_TEXTS[language];
  return {
    text: [`${placeNames}: ${source.name} (${source.url}), ${licence.name} (${licence.url})`],
    html: [html`${placeNames}: ${emailLink(source.name, source.url)}, ${emailLink(licence.name, licence.url)}`],
  };
}
