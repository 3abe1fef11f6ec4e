import { jobsApi } from '../../../contracts/api/endpoints/jobs.ts';
import type { Job } from '../../../contracts/api/jobs.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { PageLayout, Table } from '../../components/layout.tsx';
import { DateTime } from '../../components/badges.tsx';
import { EmptyState, AsyncList } from '../../components/async-content.tsx';
import { texts } from '../../i18n/texts.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { JobTitle } from './job-title.tsx';

const REFRESH_INTERVAL_MS = 2000;

/** Opens the queue dashboard, which admits a browser only after an authenticated request has granted it access. */
async function openQueues(): Promise<void> {
  await callApi(jobsApi.openQueues);
  location.assign('/admin/jobs');
}

export function JobsPage() {
  const t = texts.value.jobs;
  const jobs = useApi(jobsApi.list, { intervalMs: REFRESH_INTERVAL_MS });
  const stop = async ({ id }: Job): Promise<void> => {
    await callApi(jobsApi.cancel, { params: { id } }).catch(showErrorToast);
    jobs.reload();
  };
  return (
    <PageLayout
      class="jobs"
      title={t.title}
      header={
        hasGlobalRole('admin') && (
          <button class="btn end" onClick={() => void openQueues().catch(showErrorToast)}>
            {t.queues}
          </button>
        )
      }
    >
      <section class="panel" aria-label={t.title}>
        <AsyncList from={jobs} empty={<EmptyState title={t.none} hint={t.noneHint} />}>
          {(found) => (
            <Table class="cards inline" columns={[t.job, t.requestedBy, t.createdColumn, t.state, null]}>
              {found.map((job) => (
                <JobRow key={job.id} job={job} stop={() => void stop(job)} />
              ))}
            </Table>
          )}
        </AsyncList>
      </section>
    </PageLayout>
  );
}

function JobRow({ job, stop }: { readonly job: Job; readonly stop: () => void }) {
  const t = texts.value.jobs;
  const { id, by, state, progress, created_at: createdAt, problem } = job;
  const isOpen = state === 'waiting' || state === 'running';
  return (
    <tr>
      <td>
        <a class="name" href={`/settings/jobs/${id}`}>
          <JobTitle job={job} />
        </a>
      </td>
      <td>{job.token_name ?? by.replace(/^operator:/, '')}</td>
      <td>
        <DateTime at={createdAt} />
      </td>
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
