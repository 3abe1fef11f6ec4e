import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Job } from '../../../contracts/api/jobs.ts';
import { useApi } from '../../api/use-api.ts';
import { texts } from '../../i18n/texts.ts';

/** The kind of job, and the name of its rule, place or file. A rule that is not saved has no name. */
export function JobTitle({ job: { kind, about } }: { readonly job: Job }) {
  const rules = useApi(rulesApi.list, { query: { limit: 1000 }, enabled: kind === 'rule-backtest' }).current();
  const places = useApi(placesApi.listNamed, { enabled: kind === 'past-earthquakes' }).current();
  const placeOrFile = places?.items.find(({ id }) => id === about)?.name ?? about;
  const name = kind === 'rule-backtest' ? rules?.items.find(({ id }) => id === about)?.headline : placeOrFile;
  return <>{[texts.value.jobs.kinds[kind], name].filter(Boolean).join(': ')}</>;
}
