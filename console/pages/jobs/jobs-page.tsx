import { useEffect } from 'preact/hooks';
import { z } from 'zod';
import { jobSchema, jobsSchema, type Job } from '../../../contracts/api/jobs.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { formatDateTime } from '../../format/times.ts';
import { EmptyState, AsyncList } from '../../components/async-content.tsx';
import { reader, texts } from '../../i18n/texts.ts';
import { hasGlobalRole } from '../../api/permissions.ts';

const EVERY_MS = 2000;

/** Opens the queue dashboard, which admits a browser only after an authenticated request has granted it access. */
async function openQueues(): Promise<void> {
  await callApi(z.unknown(), '/v1/jobs/queues', { method: 'POST' });
  location.assign('/admin/jobs');
}

/** Lists background jobs, such as imports and backtests, with their state. */
export function JobsPage() {
  const t = texts.value.jobs;
  const jobs = useResource('jobs', (signal) => callApi(jobsSchema, '/v1/jobs', { signal }), EVERY_MS);
  useEffect(() => {
    document.title = `${t.title} · Telltale`;
  }, [t]);
  const stop = async ({ id }: Job): Promise<void> => {
    await callApi(jobSchema, `/v1/jobs/${id}/cancellation`, { method: 'POST' }).catch(showErrorToast);
    jobs.reload();
  };
  return (
    <main id="main" class="page jobs" tabIndex={-1}>
      <header class="page-head">
        <h1>{t.title}</h1>
        {hasGlobalRole('admin') && (
          <button class="btn end" onClick={() => void openQueues().catch(showErrorToast)}>
            {t.queues}
          </button>
        )}
      </header>
      <section class="panel" aria-label={t.title}>
        <AsyncList from={jobs} empty={<EmptyState title={t.none} hint={t.noneHint} />}>
          {(found) => (
            <table class="table cards">
              <thead>
                <tr>
                  <th>{t.what}</th>
                  <th>{t.by}</th>
                  <th>{t.since}</th>
                  <th>{t.state}</th>
                  <td />
                </tr>
              </thead>
              <tbody>
                {found.map((job) => (
                  <JobRow key={job.id} job={job} stop={() => void stop(job)} />
                ))}
              </tbody>
            </table>
          )}
        </AsyncList>
      </section>
    </main>
  );
}

function JobRow({ job, stop }: { readonly job: Job; readonly stop: () => void }) {
  const t = texts.value.jobs;
  const { id, kind, about, by, state, progress, created_at: createdAt, problem } = job;
  const isOpen = state === 'waiting' || state === 'running';
  return (
    <tr>
      <td>
        <a class="name" href={`/settings/jobs/${id}`}>
          {t.kinds[kind]}: {about}
        </a>
      </td>
      <td>{by}</td>
      <td>{formatDateTime(Date.parse(createdAt), reader.value, now.value)}</td>
      <td>
        {t.states[state]} {state === 'running' && <progress aria-label={t.states.running} value={progress} />}
        {problem}
      </td>
      <td class="num">
        {isOpen && (
          <button class="btn" onClick={stop}>
            {t.stop}
          </button>
        )}
      </td>
    </tr>
  );
}
