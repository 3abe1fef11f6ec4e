import { useState } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { recordsApi } from '../../../contracts/api/endpoints/records.ts';
import { SEISMIC_FORMATS, type SeismicFormat } from '../../../contracts/api/records.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { ApiError } from '../../api/api-error.ts';
import { callApi } from '../../api/api.ts';
import { describeError } from '../../app/toast.tsx';
import { downloadUrl } from '../../components/files.ts';
import { Panel } from '../../components/layout.tsx';
import { useAction } from '../../components/use-action.ts';
import { formatTimeOfDay } from '../../format/times.ts';
import { seismicExportTexts } from '../../i18n/seismic-export.ts';
import { userLocale } from '../../i18n/texts.ts';

function describeExportError(error: unknown): string {
  const known: Readonly<Record<string, string>> = seismicExportTexts.value.errors;
  return (error instanceof ApiError ? known[error.problem?.code ?? ''] : undefined) ?? describeError(error);
}

export function DownloadsPanel({ alert }: { readonly alert: AlertDetails }) {
  const t = seismicExportTexts.value;
  const [status, setStatus] = useState('');
  const { run, isBusy, error } = useAction(describeExportError);
  if (!isEarthquakeAlert(alert)) return null;
  const download = async (format: SeismicFormat): Promise<void> => {
    setStatus('');
    const link = await callApi(recordsApi.createAlertLink, { params: { id: alert.id }, body: { format } });
    downloadUrl(link.url);
    const until = link.recording_until && formatTimeOfDay(Date.parse(link.recording_until), userLocale.value, 'second');
    const notes = [
      t.started,
      until && t.recordingUntil(until),
      link.stations_pending && t.stationsPending,
      link.retained_from && t.partlyDeleted,
    ];
    setStatus(notes.filter(Boolean).join(' '));
  };
  // The public view of an earthquake has no stations.
  const formats = alert.warned_only ? (['quakeml'] as const) : SEISMIC_FORMATS;
  return (
    <Panel id="downloads" class="downloads" title={t.title}>
      <div class="body">
        <div class="toolbar">
          {formats.map((format) => (
            <button key={format} class="btn" disabled={isBusy} onClick={() => void run(() => download(format))}>
              {t.formats[format]}
            </button>
          ))}
        </div>
        <p class="soft" role="status">
          {status}
        </p>
        {error !== undefined && <p role="alert">{error}</p>}
      </div>
    </Panel>
  );
}
