/** The attribution that the gazetteer's licence requires wherever its place names are shown. */
export const GEONAMES_ATTRIBUTION = {
  source: { name: 'GeoNames', url: 'https://www.geonames.org' },
  licence: { name: 'CC BY 4.0', url: 'https://creativecommons.org/licenses/by/4.0/' },
} as const;
