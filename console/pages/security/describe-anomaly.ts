import type { SecurityAnomaly } from '../../../contracts/api/security.ts';
import { formatNumber } from '../../format/measures.ts';
import type { Texts } from '../../i18n/en.ts';

/** The texts and suggested action for a security anomaly. This module must not use the DOM. */
export interface AnomalyDescription {
  readonly icon: 'globe' | 'key' | 'loop' | 'search';
  readonly title: string;
  readonly means: string;
  readonly link: { readonly to: string; readonly text: string } | undefined;
  /** Username for which to offer "sign out everywhere". */
  readonly signOut: string | undefined;
}

const ICONS: Readonly<Record<SecurityAnomaly['kind'], AnomalyDescription['icon']>> = {
  'new-country': 'globe',
  'session-stolen': 'key',
  'refused-often': 'loop',
  'wrong-passwords': 'key',
  'many-accounts': 'key',
  'weak-spots': 'search',
  'unknown-pages': 'search',
};

/** The localised name of a country code: `MX` is Mexico. */
export function formatCountry(code: string, locale: string): string {
  return new Intl.DisplayNames(locale, { type: 'region' }).of(code) ?? code;
}

export function describeAnomaly(
  anomaly: SecurityAnomaly,
  { security: t, and }: Texts,
  locale: string,
): AnomalyDescription {
  const { kind, address, who, name, count, tried } = anomaly;
  const handle = who?.startsWith('operator:') === true ? who.slice('operator:'.length) : undefined;
  const isToken = who !== null && handle === undefined;
  const subject = kind === 'wrong-passwords' ? and(tried) : (name ?? handle ?? t.anonymous);
  return {
    icon: ICONS[kind],
    title: t.anomalies[kind](subject, count ?? 0),
    means: meaningOf(anomaly, { security: t, and }, locale),
    link: isToken
      ? { to: '/settings/people', text: t.openToken }
      : address === null
        ? undefined
        : { to: `/security?log=requests&address=${encodeURIComponent(address)}`, text: t.seeRequests },
    signOut: address === null ? handle : undefined,
  };
}

function meaningOf(
  { kind, address, count, country, before, tried }: SecurityAnomaly,
  { security: t, and }: Pick<Texts, 'security' | 'and'>,
  locale: string,
): string {
  const number = formatNumber(count ?? 0, locale);
  const from = address ?? t.unknownLocation;
  switch (kind) {
    case 'new-country':
      return t.anomalyDetails.newCountry(
        formatCountry(country ?? '', locale),
        and(before.map((each) => formatCountry(each, locale))),
      );
    case 'session-stolen':
      return t.anomalyDetails.stolen;
    case 'refused-often':
      return t.anomalyDetails.refused(number, from);
    case 'wrong-passwords':
    case 'many-accounts':
      return t.anomalyDetails.passwords(from);
    case 'weak-spots':
      return t.anomalyDetails.weakSpots(number, and(tried.slice(0, 2)), from);
    case 'unknown-pages':
      return t.anomalyDetails.pages(number, from);
  }
}
