import { useState } from 'preact/hooks';
import type { DeviceImportResult } from '../../../contracts/api/device-files.ts';
import { jobDetailsSchema } from '../../../contracts/api/jobs.ts';
import { formatCsv } from '../../../core/text/format-csv.ts';
import { useApi } from '../../api/use-api.ts';
import { useDocumentTitle, Panel, Table } from '../../components/layout.tsx';
import { capitalise } from '../../live/health.ts';
import { EnrolmentLabels } from '../../components/enrolment-labels.tsx';
import { downloadFile } from '../../components/files.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { texts } from '../../i18n/texts.ts';

const REFRESH_INTERVAL_MS = 1000;

export function JobPage({ id }: { readonly id: string }) {
  const t = texts.value.jobs;
  const path = `/v1/jobs/${encodeURIComponent(id)}`;
  const loaded = useApi(jobDetailsSchema, path, REFRESH_INTERVAL_MS);
  useDocumentTitle(t.title);
  const job = loaded.data.value;
  if (job === undefined) return <LoadingPage error={loaded.error.value} reload={loaded.reload} />;
  const { kind, about, state, progress, problem, result } = job;
  return (
    <main id="main" class="page job" tabIndex={-1}>
      <header class="page-head">
        <h1>
          {t.kinds[kind]}: {about}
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
      {result?.kind === 'device-import' && <ImportReport result={result} />}
    </main>
  );
}

function ImportReport({ result }: { readonly result: DeviceImportResult }) {
  const t = texts.value.jobs;
  const { devices, mistakes, mistake_count: errorCount, added, changed, tokens, ignored_columns: ignored } = result;
  const [isPrinting, setPrinting] = useState(false);
  const saveTokens = (): void => {
    const rows = tokens.map(({ device, token }) => [device, token]);
    downloadFile('enrolment-tokens.csv', 'text/csv', `${formatCsv(['id', 'enrolment_token'], rows).join('\r\n')}\r\n`);
  };
  return (
    <Panel
      id="report"
      title={errorCount > 0 ? t.importErrors(errorCount) : t.imported(devices, added, changed)}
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
      {(tokens.length > 0 || ignored.length > 0) && (
        <div class="body soft">
          {tokens.length > 0 && <p>{t.tokensHint}</p>}
          {ignored.length > 0 && <p>{t.ignored(ignored.join(', '))}</p>}
        </div>
      )}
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
      {mistakes.length > 0 && (
        <Table columns={[[t.line, 'num'], t.column, t.error]}>
          {mistakes.map(({ line, column, detail }) => (
            <tr key={`${line} ${column ?? ''} ${detail}`}>
              <td class="num">{line}</td>
              <td>{column}</td>
              <td>{detail}</td>
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  );
}
