import { useState } from 'preact/hooks';
import { MAX_IMPORT_FILE_MB, type DeviceImportResult } from '../../../contracts/api/device-files.ts';
import { deviceFilesApi } from '../../../contracts/api/endpoints/device-files.ts';
import { jobsApi } from '../../../contracts/api/endpoints/jobs.ts';
import type { JobDetails } from '../../../contracts/api/jobs.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { navigate } from '../../app/router.ts';
import { describeError, showErrorToast, showToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { FileButton } from '../../components/file-button.tsx';
import { readFileAsBase64 } from '../../components/files.ts';
import { ImportFindings } from '../../components/import-findings.tsx';
import { importTexts } from '../../i18n/imports.ts';
import { texts } from '../../i18n/texts.ts';
import { capitalise } from '../../live/health.ts';

/** The bytes are read once, so that exactly the previewed file is imported. */
interface ChosenFile {
  readonly name: string;
  readonly content: string;
}

const startImport = (file: ChosenFile, isDryRun: boolean) =>
  callApi(deviceFilesApi.import, { body: { ...file, dry_run: isDryRun } });

const pollInterval = (job: JobDetails | undefined): number =>
  job === undefined || job.state === 'waiting' || job.state === 'running' ? 400 : Infinity;

/** Chooses a device file, previews its import and starts it on confirmation. */
export function DeviceImportButton() {
  const [preview, setPreview] = useState<{ readonly file: ChosenFile; readonly job: string }>();
  const choose = async (chosen: File): Promise<void> => {
    if (chosen.size > MAX_IMPORT_FILE_MB * 1024 * 1024) {
      return showToast(importTexts.value.tooLarge(MAX_IMPORT_FILE_MB));
    }
    const file = { name: chosen.name.slice(0, 200), content: await readFileAsBase64(chosen) };
    setPreview({ file, job: (await startImport(file, true)).id });
  };
  return (
    <>
      <FileButton
        text={texts.value.jobs.import}
        // Workbooks can be chosen, so that the user learns how to convert them.
        accept=".csv,.tsv,.txt,.xlsx,.xls,.ods"
        onSelect={(file) => void choose(file).catch(showErrorToast)}
      />
      {preview !== undefined && <PreviewDialog key={preview.job} {...preview} onClose={() => setPreview(undefined)} />}
    </>
  );
}

interface PreviewDialogProps {
  readonly file: ChosenFile;
  readonly job: string;
  readonly onClose: () => void;
}

function PreviewDialog({ file, job: id, onClose }: PreviewDialogProps) {
  const t = importTexts.value;
  const loaded = useApi(jobsApi.get, { params: { id }, intervalMs: pollInterval });
  const job = loaded.data.value;
  const result = job?.result?.kind === 'device-import' ? job.result : undefined;
  const writes = result === undefined ? 0 : result.added + result.changed;
  const failure = loaded.error.value === undefined ? describeFailure(job) : describeError(loaded.error.value);
  const submit = async (): Promise<void> => {
    if (writes > 0) navigate(`/settings/jobs/${(await startImport(file, false)).id}`);
  };
  return (
    <Dialog
      title={t.title(file.name)}
      submitLabel={writes > 0 ? t.submit(writes) : t.close}
      {...(writes === 0 && { cancelLabel: null })}
      onSubmit={submit}
      onClose={onClose}
    >
      <p role="status">{failure ?? (result === undefined ? t.checking : summarise(result))}</p>
      {result !== undefined && (
        <section class="import-preview" aria-label={t.preview} tabIndex={0}>
          <ImportFindings result={result} />
        </section>
      )}
    </Dialog>
  );
}

function describeFailure(job: JobDetails | undefined): string | undefined {
  if (job?.state === 'stopped') return importTexts.value.stopped;
  return typeof job?.problem === 'string' ? `${capitalise(job.problem)}.` : undefined;
}

function summarise({ mistake_count: errors, devices, added, changed, unchanged = 0 }: DeviceImportResult): string {
  const t = importTexts.value;
  if (errors > 0) return t.errors(errors);
  return devices === 0 ? t.noRows : `${t.counts(added, changed, unchanged)}. ${t.nothingStored}`;
}
