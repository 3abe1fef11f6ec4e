import { useState } from 'preact/hooks';
import type { DeviceImportResult } from '../../../contracts/api/device-files.ts';
import { jobsApi } from '../../../contracts/api/endpoints/jobs.ts';
import { formatCsv } from '../../../core/text/format-csv.ts';
import { useApi } from '../../api/use-api.ts';
import { useDocumentTitle, Panel } from '../../components/layout.tsx';
import { capitalise } from '../../live/health.ts';
import { EnrolmentLabels } from '../../components/enrolment-labels.tsx';
import { downloadFile } from '../../components/files.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { ImportFindings } from '../../components/import-findings.tsx';
import { importTexts } from '../../i18n/imports.ts';
import { texts } from '../../i18n/texts.ts';
import { JobTitle } from '../jobs/job-title.tsx';

const REFRESH_INTERVAL_MS = 1000;

export function JobPage({ id }: { readonly id: string }) {
  const t = texts.value.jobs;
  const loaded = useApi(jobsApi.get, { params: { id }, intervalMs: REFRESH_INTERVAL_MS });
  useDocumentTitle(t.title);
  const job = loaded.data.value;
  if (job === undefined) return <LoadingPage error={loaded.error.value} reload={loaded.reload} />;
  const { kind, about, state, progress, problem, result } = job;
  return (
    <main id="main" class="page job" tabIndex={-1}>
      <header class="page-head">
        <h1>
          <JobTitle job={job} />
        </h1>
        <span class="soft" role="status">
          {t.states[state]}
        </span>
        {state === 'running' && <progress aria-label={t.states.running} value={progress} />}
      </header>
      {problem !== null && <p role="alert">{problem}</p>}
      {kind === 'rule-backtest' && (
        <a class="btn" href={`/rules/${encodeURIComponent(about)}`}>
          {t.seeRule}
        </a>
      )}
      {kind === 'past-earthquakes' && (
        <a class="btn" href={`/plan/earthquakes?place=${about}&job=${id}`}>
          {t.kinds[kind]}
        </a>
      )}
      {result?.kind === 'device-import' && <ImportReport result={result} />}
    </main>
  );
}

function ImportReport({ result }: { readonly result: DeviceImportResult }) {
  const t = texts.value.jobs;
  const { devices, mistake_count: errorCount, added, changed, unchanged = 0, tokens } = result;
  const outcome =
    result.dry_run === true
      ? `${importTexts.value.preview}: ${importTexts.value.counts(added, changed, unchanged)}`
      : t.imported(devices, added, changed);
  const [isPrinting, setPrinting] = useState(false);
  const saveTokens = (): void => {
    const rows = tokens.map(({ device, token }) => [device, token]);
    downloadFile('enrolment-tokens.csv', 'text/csv', `${formatCsv(['id', 'enrolment_token'], rows).join('\r\n')}\r\n`);
  };
  return (
    <Panel
      id="report"
      title={errorCount > 0 ? t.importErrors(errorCount) : outcome}
      aside={
        tokens.length > 0 && (
          <>
            <button class="btn" aria-expanded={isPrinting} onClick={() => setPrinting(!isPrinting)}>
              {t.showCodes}
            </button>{' '}
            <button class="btn main" onClick={saveTokens}>
              {t.saveTokens}
            </button>
          </>
        )
      }
    >
      {tokens.length > 0 && <p class="body soft">{t.tokensHint}</p>}
      {result.warnings?.map((warning) => (
        <p key={warning} class="body" role="alert">
          {capitalise(warning)}.
        </p>
      ))}
      {isPrinting && (
        <div class="body">
          <EnrolmentLabels labels={tokens} />
        </div>
      )}
      <ImportFindings result={result} />
    </Panel>
  );
}
