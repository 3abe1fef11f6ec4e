import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { SECOND_ALERT } from './second-alert.ts';

/** What the shipped rules get wrong in the development recordings, by case. Remove what is fixed, and add nothing. */
const KNOWN_MISSES: Readonly<Record<string, string>> = {
  la_verne_2018: 'not detected',
  kaikoura_2016: SECOND_ALERT,
  amatrice_2016: 'a magnitude was 0.8 above the catalogue',
  hawaii_2019: 'a magnitude was 0.8 above the catalogue',
  pleasant_hill_2019: 'a magnitude was 0.8 above the catalogue',
  '2018_2_16 foreshock (itself at 2 %), 20 s earlier': 'not detected',
  '2017_12_25 around 020': 'not detected',
  '2018_1_29 around 015': 'not detected',
  'porangahau_2016 around NZ.EKTS': 'not detected',
  'porangahau_2016 around NZ.MNGS': 'not detected',
  'hawaii_2019 around HV.HUAD': 'the final magnitude is 0.8 off',
  'pleasant_hill_2019 around NC.C018': 'the final magnitude is 0.8 off',
  'pleasant_hill_2019 around NC.CRH': 'the final magnitude is 0.8 off',
  'pleasant_hill_2019 around NC.CTA': 'the final magnitude is 0.8 off',
};

/**
 * Reports the problems that are known misses instead of failing on them. A miss that got worse reads differently, and fails.
 * @param cases the names of the cases that ran
 */
export function separateKnownMisses(report: Report, cases: readonly string[]): Report {
  const expected = cases.flatMap((name) => (name in KNOWN_MISSES ? `${name}: ${KNOWN_MISSES[name]}` : []));
  const known = expected.filter((miss) => report.problems.includes(miss));
  const gone = expected.filter((miss) => !known.includes(miss));
  return mergeReports([
    { ...report, problems: report.problems.filter((problem) => !known.includes(problem)) },
    { fields: { known_misses: known }, lines: known.map((miss) => `Known miss: ${miss}`) },
    { fields: { known_misses_gone: gone }, lines: gone.map((miss) => `Known miss that no longer occurs: ${miss}`) },
  ]);
}
