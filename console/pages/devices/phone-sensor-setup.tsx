import { useState } from 'preact/hooks';
import { describeError } from '../../app/toast.tsx';
import { QrCode } from '../../components/qr-code.tsx';
import { isLoopback } from '../../format/public-address.ts';
import { texts } from '../../i18n/texts.ts';
import {
  startPhoneSensor,
  phoneSensorStatus,
  MotionUnavailableError,
  stopPhoneSensor,
} from '../../live/phone-sensor.ts';
import type { NewDevice } from './commands.ts';

/** Registers the current browser as a device, with a locally generated key, and starts its accelerometer. */
export function PhoneSensorSetup({ device }: { readonly device: NewDevice }) {
  const t = texts.value.phone;
  const [state, setState] = useState<'idle' | 'starting' | 'still'>('idle');
  const [failure, setFailure] = useState<unknown>(undefined);
  const current = phoneSensorStatus.value;
  const start = async (): Promise<void> => {
    setState('starting');
    setFailure(undefined);
    try {
      await startPhoneSensor(device);
      setState('idle');
    } catch (error) {
      setState(error instanceof MotionUnavailableError ? 'still' : 'idle');
      if (!(error instanceof MotionUnavailableError)) setFailure(error);
    }
  };
  if (current !== undefined) {
    return (
      <div class="field" role="status">
        <p>{current.refused === null ? t.sending(current.device) : t.rejected(current.refused)}</p>
        <button type="button" class="btn" onClick={stopPhoneSensor}>
          {t.stop}
        </button>
      </div>
    );
  }
  return (
    <div class="field">
      <p class="soft">{t.hint}</p>
      <button
        type="button"
        class="btn main"
        disabled={state === 'starting'}
        onClick={({ currentTarget: { form } }) => form?.reportValidity() !== false && void start()}
      >
        {t.start}
      </button>
      {failure !== undefined && <p role="alert">{describeError(failure)}</p>}
      {state === 'still' && <NoMotionSensor />}
    </div>
  );
}

/** Shown if the browser has no motion sensor: explains how to open the console on a phone. */
function NoMotionSensor() {
  const t = texts.value.phone;
  const isReachable = location.protocol === 'https:' && !isLoopback(location.hostname);
  const address = `${location.origin}/devices#add`;
  return (
    <div role="alert">
      <p>{isReachable ? t.openOnPhone : t.needsAddress}</p>
      {isReachable && <QrCode text={address} label={address} />}
    </div>
  );
}
