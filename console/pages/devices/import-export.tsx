import { jobSchema } from '../../../contracts/api/jobs.ts';
import { ask } from '../../api/api.ts';
import { askText } from '../../api/ask-text.ts';
import { me } from '../../api/session.ts';
import { go } from '../../app/router.ts';
import { tellFailure } from '../../app/toast.tsx';
import { FileButton } from '../../components/file-button.tsx';
import { readBase64, saveFile } from '../../components/save-file.ts';
import { texts } from '../../i18n/texts.ts';

/** Buttons that import and export devices as CSV. */
export function DeviceImportExport() {
  const t = texts.value.jobs;
  const load = async (file: File): Promise<void> => {
    const body = { name: file.name, content: await readBase64(file) };
    const job = await ask(jobSchema, '/v1/devices/imports', { method: 'POST', body });
    go(`/settings/jobs/${job.id}`);
  };
  const save = async (): Promise<void> => saveFile('devices.csv', 'text/csv', await askText('/v1/devices/export'));
  return (
    <span class="end">
      {me.value?.role !== 'viewer' && (
        <FileButton text={t.import} accept=".csv,.tsv,.txt" choose={(file) => void load(file).catch(tellFailure)} />
      )}{' '}
      <button class="btn" onClick={() => void save().catch(tellFailure)}>
        {t.export}
      </button>
    </span>
  );
}
