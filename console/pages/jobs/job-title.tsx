import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Job } from '../../../contracts/api/jobs.ts';
import { useApi } from '../../api/use-api.ts';
import { texts } from '../../i18n/texts.ts';

/** The kind of job, and the name of its rule, place or file. */
export function JobTitle({ job: { kind, about } }: { readonly job: Job }) {
  const rule = useApi(rulesApi.get, { params: { id: about }, enabled: kind === 'rule-backtest' }).current();
  const places = useApi(placesApi.listNamed, { enabled: kind === 'past-earthquakes' }).current();
  const name = rule?.headline ?? places?.items.find(({ id }) => id === about)?.name ?? about;
  return <>{`${texts.value.jobs.kinds[kind]}: ${name}`}</>;
}
