import { jobSchema } from '../../../contracts/api/jobs.ts';
import { callApi, fetchApiText } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { navigate } from '../../app/router.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { FileButton } from '../../components/file-button.tsx';
import { readBase64, downloadFile } from '../../components/files.ts';
import { texts } from '../../i18n/texts.ts';

/** Buttons that import and export devices as CSV. */
export function DeviceImportExport() {
  const t = texts.value.jobs;
  const load = async (file: File): Promise<void> => {
    const body = { name: file.name, content: await readBase64(file) };
    const job = await callApi(jobSchema, '/v1/devices/imports', { method: 'POST', body });
    navigate(`/settings/jobs/${job.id}`);
  };
  const save = async (): Promise<void> =>
    downloadFile('devices.csv', 'text/csv', await fetchApiText('/v1/devices/export'));
  return (
    <span class="end">
      {currentUser.value?.role !== 'viewer' && (
        <FileButton
          text={t.import}
          accept=".csv,.tsv,.txt"
          onSelect={(file) => void load(file).catch(showErrorToast)}
        />
      )}{' '}
      <button class="btn" onClick={() => void save().catch(showErrorToast)}>
        {t.export}
      </button>
    </span>
  );
}
