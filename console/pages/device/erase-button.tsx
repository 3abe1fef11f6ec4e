import { useEffect, useRef, useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { MAX_ERASURE_REASON_LENGTH, type ErasurePreview } from '../../../contracts/api/erasure.ts';
import { devicePathParam } from '../../../core/identity/derive-device-id.ts';
import { ApiError } from '../../api/api-error.ts';
import { callApi } from '../../api/api.ts';
import { useApi } from '../../api/use-api.ts';
import { navigate } from '../../app/router.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { erasureTexts } from '../../i18n/erasure.ts';
import './erase-button.css';

const PROGRESS_INTERVAL_MS = 1000;
const RECORD_KINDS = ['reviews', 'calibrations', 'quorum_votes'] as const;

interface StepProps {
  readonly device: Device;
  readonly preview: ErasurePreview;
  readonly onClose: () => void;
}

const nameOf = ({ name, id }: Device): string => name ?? id;
const paramsOf = ({ id }: Device) => ({ id: devicePathParam(id) });

/** Asks the API first, so that nobody types a reason for an erasure that will be refused. */
export function EraseButton({ device }: { readonly device: Device }) {
  const [preview, setPreview] = useState<ErasurePreview>();
  const open = withErrorToast(async () => {
    setPreview(await callApi(devicesApi.previewErasure, { params: paramsOf(device) }));
  });
  const close = (): void => setPreview(undefined);
  const dialogOf = (found: ErasurePreview) => {
    if (found.running) return <Progress device={device} />;
    const isRefused = found.demo || RECORD_KINDS.some((kind) => found.records[kind] > 0);
    if (isRefused) return <Refusal device={device} preview={found} onClose={close} />;
    const onStarted = (): void => setPreview({ ...found, running: true });
    return <Confirmation device={device} preview={found} onClose={close} onStarted={onStarted} />;
  };
  return (
    <>
      <button class="btn" onClick={() => void open()}>
        {erasureTexts.value.erase}
      </button>
      {preview !== undefined && dialogOf(preview)}
    </>
  );
}

function Refusal({ device, preview: { demo, records }, onClose }: StepProps) {
  const t = erasureTexts.value;
  return (
    <Dialog
      title={t.refusedTitle(nameOf(device))}
      hint={demo ? t.demo : t.hasRecords}
      submitLabel={t.close}
      cancelLabel={null}
      onSubmit={() => undefined}
      onClose={onClose}
    >
      {!demo && (
        <div class="erasure">
          <ul>
            {RECORD_KINDS.filter((kind) => records[kind] > 0).map((kind) => (
              <li key={kind}>{t.records[kind](records[kind])}</li>
            ))}
          </ul>
          <p>{t.alternative}</p>
        </div>
      )}
    </Dialog>
  );
}

function Confirmation({ device, preview, onClose, onStarted }: StepProps & { readonly onStarted: () => void }) {
  const t = erasureTexts.value;
  const { alerts, rules, report_schedules: schedules } = preview;
  const hasStarted = useRef(false);
  const erase = async (form: FormData): Promise<void> => {
    await callApi(devicesApi.erase, { params: paramsOf(device), body: { reason: getFormText(form, 'reason') } });
    hasStarted.current = true;
  };
  return (
    <Dialog
      title={t.title(nameOf(device))}
      hint={device.retired_at === null ? t.noUndo : t.noUndoRetired}
      submitLabel={t.confirm}
      onSubmit={erase}
      onClose={() => (hasStarted.current ? onStarted() : onClose())}
    >
      <div class="erasure">
        <h3>{t.deleted}</h3>
        <ul>
          <li>{t.device}</li>
          {alerts > 0 && <li>{t.alerts(alerts)}</li>}
          {rules > 0 && <li>{t.rules(rules)}</li>}
          {schedules > 0 && <li>{t.schedules(schedules)}</li>}
        </ul>
        <h3>{t.kept}</h3>
        <ul>
          <li>{t.record}</li>
          <li>{t.copies}</li>
        </ul>
      </div>
      <TextField label={t.reason} name="reason" required pattern=".*\S.*" maxLength={MAX_ERASURE_REASON_LENGTH} />
    </Dialog>
  );
}

/** Stays open until the device is gone, so that its id is free when the list appears. */
function Progress({ device }: { readonly device: Device }) {
  const t = erasureTexts.value;
  const { error } = useApi(devicesApi.previewErasure, { params: paramsOf(device), intervalMs: PROGRESS_INTERVAL_MS });
  const isGone = error.value instanceof ApiError && error.value.status === 404;
  const leave = (): void => navigate('/devices', 'replace');
  useEffect(() => {
    if (!isGone) return;
    showToast(t.erased(nameOf(device)));
    leave();
  }, [isGone]);
  return (
    <Dialog
      title={t.runningTitle(nameOf(device))}
      hint={t.running}
      submitLabel={t.close}
      cancelLabel={null}
      onSubmit={() => undefined}
      onClose={leave}
    />
  );
}
