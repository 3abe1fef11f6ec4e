import { jobsApi } from '../../../contracts/api/endpoints/jobs.ts';
import { placesApi } from '../../../contracts/api/endpoints/places.ts';
import type { JobDetails } from '../../../contracts/api/jobs.ts';
import { formatIntensities, type PastEarthquake } from '../../../contracts/api/past-earthquakes.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { PageLayout, Table } from '../../components/layout.tsx';
import { useAction } from '../../components/use-action.ts';
import { formatKm, formatNumber } from '../../format/measures.ts';
import { formatShortDate } from '../../format/times.ts';
import { pastEarthquakeTexts } from '../../i18n/past-earthquakes.ts';
import { publicDrillTexts } from '../../i18n/public-drill.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

const isOpen = (job?: JobDetails): boolean => job?.state === 'waiting' || job?.state === 'running';
const intervalMs = (job?: JobDetails): number => (job === undefined || isOpen(job) ? 1000 : Infinity);

export function PastEarthquakesPage() {
  const t = pastEarthquakeTexts.value;
  const { states, stop } = texts.value.jobs;
  const { exercise, play } = publicDrillTexts.value;
  const mayPlay = hasGlobalRole('admin');
  const query = currentUrl.value.searchParams;
  const place = useApi(placesApi.listNamed).data.value?.items.find(({ id }) => id === (query.get('place') ?? id));
  const jobs = useApi(jobsApi.list, { enabled: !query.has('job') }).data.value?.items;
  const latest = jobs?.find(({ kind, about }) => kind === 'past-earthquakes' && about === place?.id);
  const params = { id: query.get('job') ?? latest?.id ?? '' };
  const job = useApi(jobsApi.get, { params, enabled: params.id !== '', intervalMs }).current();
  const earlier = useLastGoodReplay(place?.id, job?.state === 'failed' || job?.state === 'stopped');
  const shown = earlier ?? job;
  const result = shown?.result?.kind === 'past-earthquakes' && shown.result;
  const { run, error = job?.problem } = useAction();
  const act = async (id: string): Promise<void> => {
    if (isOpen(job)) await callApi(jobsApi.cancel, { params });
    else updateQueryParams({ job: (await callApi(placesApi.replay, { params: { id } })).id });
  };
  return (
    <PageLayout
      title={place ? `${t.title}: ${place.name}` : t.title}
      header={
        <a class="btn end" href={`/plan${currentUrl.value.search}`}>
          {t.plan}
        </a>
      }
    >
      <p class="soft">{t.about}</p>
      {place && (
        <p>
          <button class="btn main" onClick={() => void run(() => act(place.id))}>
            {isOpen(job) ? stop : t.start}
          </button>
          &ensp;
          <span role="status">{job && states[job.state]}</span>{' '}
          {isOpen(job) && <progress aria-label={states.running} value={job?.progress} />}
        </p>
      )}
      {error && <p role="alert">{error}</p>}
      {earlier && <p>{t.earlier}</p>}
      {result && result.earthquakes.length > 0 && (
        <section class="panel" aria-label={t.title}>
          <Table class="cards labelled" columns={[...t.columns, ...(mayPlay ? [exercise] : [])]}>
            {result.earthquakes.map((each) => (
              <tr key={each.id}>
                {cellsOf(each).map((cell, index) => (
                  <td key={index} data-label={t.columns[index]}>
                    {cell}
                  </td>
                ))}
                {mayPlay && (
                  <td>
                    <a href={exerciseLinkOf(each)}>{play}</a>
                  </td>
                )}
              </tr>
            ))}
          </Table>
        </section>
      )}
      {result &&
        [result.earthquakes.length > 0 ? t.assumed(result.feed_delay_s) : t.none, ...result.problems].map((line) => (
          <p key={line} class="soft">
            {line}
          </p>
        ))}
    </PageLayout>
  );
}

function useLastGoodReplay(place: string | undefined, enabled: boolean): JobDetails | undefined {
  const jobs = useApi(jobsApi.list, { enabled }).current()?.items;
  const good = jobs?.find(
    ({ kind, about, state }) => kind === 'past-earthquakes' && about === place && state === 'done',
  );
  return useApi(jobsApi.get, { params: { id: good?.id ?? '' }, enabled: good !== undefined }).current();
}

/** The exercise warns when the backtest did. */
function exerciseLinkOf({ magnitude, origin, time, alerted_at, warned_at: at = alerted_at }: PastEarthquake): string {
  const after = at ? (Date.parse(at) - Date.parse(time)) / 1000 : '';
  return `/drills?magnitude=${magnitude}&lat=${origin.lat}&lon=${origin.lon}&depth_km=${origin.depth_m / 1000}&alert_after_s=${after}`;
}

function describeOutcome({ outcome, warning_s: warningS = 0 }: PastEarthquake): string {
  const t = pastEarthquakeTexts.value;
  const seconds = formatNumber(Math.abs(warningS), userLocale.value.locale, 1);
  if (outcome === 'warned') return `${seconds} s`;
  return outcome === 'too-late' ? t.tooLate(seconds) : t.outcomes[outcome];
}

function cellsOf(earthquake: PastEarthquake): string[] {
  const t = pastEarthquakeTexts.value;
  const { locale } = userLocale.value;
  const km = (value: number): string => formatKm(value * 1000, locale);
  return [
    earthquake.region || '–',
    formatShortDate(Date.parse(earthquake.time), userLocale.value, 0),
    formatNumber(earthquake.magnitude, locale, 1),
    km(earthquake.distance_km),
    String(earthquake.stations.length),
    describeOutcome(earthquake),
    ...formatIntensities(earthquake, km, t.noStation),
  ];
}
