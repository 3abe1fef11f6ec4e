import { useEffect, useRef, useState } from 'preact/hooks';
import {
  deviceIdSchema,
  deviceListResponseSchema,
  type DeviceListItem,
  addDeviceResponseSchema,
} from '../../../contracts/api/devices.ts';
import { callApi, withQuery } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { navigate } from '../../app/router.ts';
import { withErrorToast, describeError } from '../../app/toast.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { EnrolmentLabels } from '../../components/enrolment-labels.tsx';
import { Form, TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { QrCode } from '../../components/qr-code.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { texts } from '../../i18n/texts.ts';
import {
  startPhoneSensor,
  phoneSensorStatus,
  MotionUnavailableError,
  stopPhoneSensor,
} from '../../live/phone-sensor.ts';
import {
  deviceSetupCommands,
  firmwareSnippet,
  type DeviceSetupMethod,
  enrolmentCommands,
  type NewDevice,
} from './commands.ts';

const REFRESH_INTERVAL_MS = 2000;
/** Page size when looking up a device: the search matches every id that contains the text. */
const SEARCH_LIMIT = 1000;

/** Drawer that adds a device by enrolment token, command line or this phone, and confirms its first reading. */
export function AddDeviceDrawer() {
  const t = texts.value.devices;
  const [kind, setKind] = useState<DeviceSetupMethod | 'phone'>(isPhone() ? 'phone' : 'cli');
  const [name, setName] = useState('my-sensor');
  const [lat, setLat] = useState('19.43');
  const [lon, setLon] = useState('-99.13');
  const title = useRef<HTMLHeadingElement>(null);
  useEffect(() => title.current?.focus(), []);
  const device = { id: name, lat: Number(lat), lon: Number(lon) };
  const isValidName = deviceIdSchema.safeParse(name).success;
  const close = (): void => navigate(`${location.pathname}${location.search}`, 'replace');
  return (
    <aside
      class="drawer add"
      aria-labelledby="add-title"
      onKeyDown={(event) => {
        if (event.key === 'Escape') close();
      }}
    >
      <header>
        <h2 id="add-title" ref={title} tabIndex={-1}>
          {t.add}
        </h2>
        <button class="btn bare square" aria-label={t.close} onClick={close}>
          <Icon name="cross" />
        </button>
      </header>
      <Form class="steps">
        <SegmentedControl
          label={t.setupMethod}
          value={kind}
          choices={[
            { value: 'cli', text: t.commandLine },
            { value: 'shell', text: t.curlTab },
            { value: 'esp32', text: 'ESP32' },
            { value: 'here', text: t.qrCode },
            { value: 'phone', text: texts.value.phone.tab },
          ]}
          onChange={setKind}
        />
        <TextField
          label={t.name}
          hint={isValidName ? t.nameHint : t.nameInvalid}
          value={name}
          spellcheck={false}
          autocomplete="off"
          aria-invalid={!isValidName}
          onValueChange={(value) => setName(value.trim())}
        />
        <div class="pair">
          <Degrees name={t.latitude} value={lat} max={90} set={setLat} />
          <Degrees name={t.longitude} value={lon} max={180} set={setLon} />
        </div>
        {isValidName && (
          <>
            {kind === 'here' ? (
              <AddWithEnrolmentToken key={name} device={device} />
            ) : kind === 'phone' ? (
              <PhoneSensorSetup {...device} />
            ) : (
              <div class="field">
                {t.commandHint}
                <CopyableCode text={deviceSetupCommands(kind, device)} />
              </div>
            )}
            {kind === 'esp32' && (
              <div class="field">
                {t.firmwareSnippet}
                <CopyableCode text={firmwareSnippet({ id: name })} />
              </div>
            )}
            <FirstReading id={name} />
          </>
        )}
      </Form>
    </aside>
  );
}

const isPhone = (): boolean => matchMedia('(pointer: coarse)').matches;

interface DegreesProps {
  readonly name: string;
  readonly value: string;
  readonly max: number;
  readonly set: (value: string) => void;
}

function Degrees({ name, value, max, set }: DegreesProps) {
  return <TextField label={name} type="number" step="any" min={-max} max={max} value={value} onValueChange={set} />;
}

function FirstReading({ id }: { readonly id: string }) {
  const t = texts.value.devices;
  const device = useResource(id, (signal) => findDevice(id, signal), REFRESH_INTERVAL_MS);
  const found = device.data.value;
  const hasReported = found?.id === id && found.heard_at !== null;
  return (
    <div class={`wait${hasReported ? ' reported' : ''}`} role="status">
      <Icon name={hasReported ? 'online' : 'silent'} />
      <b>{hasReported ? t.firstReadingReceived : t.waiting}</b>
      <p>{hasReported ? <a href={`/devices/${encodeURIComponent(id)}`}>{t.view}</a> : t.waitingHint}</p>
    </div>
  );
}

/** Undefined until the device has been registered. */
async function findDevice(id: string, signal: AbortSignal): Promise<DeviceListItem | undefined> {
  const path = withQuery('/v1/devices', { text: id, limit: SEARCH_LIMIT });
  return (await callApi(deviceListResponseSchema, path, { signal })).items.find((device) => device.id === id);
}

/**
 * Registers a device that generates its own key, and shows its enrolment token as a printable QR code and as a command.
 */
function AddWithEnrolmentToken({ device }: { readonly device: NewDevice }) {
  const t = texts.value.devices;
  const [token, setToken] = useState<string | undefined>(undefined);
  const add = withErrorToast(async () => {
    const { id, lat, lon } = device;
    const body = { id, position: { type: 'Point', coordinates: [lon, lat] } };
    const added = await callApi(addDeviceResponseSchema, '/v1/devices', { method: 'POST', body });
    setToken(added.enrolment_token ?? undefined);
  });
  if (token === undefined) {
    return (
      <div class="field">
        <button type="button" class="btn main" onClick={() => void add()}>
          {t.createToken}
        </button>
        <small>{t.createTokenHint}</small>
      </div>
    );
  }
  return (
    <>
      <p>{t.tokenOnce}</p>
      <EnrolmentLabels labels={[{ device: device.id, token }]} />
      <div class="field">
        {t.commandHint}
        <CopyableCode text={enrolmentCommands(device, token)} />
      </div>
    </>
  );
}

interface Props {
  readonly id: string;
  readonly lat: number;
  readonly lon: number;
}

/** Registers the current browser as a device, with a locally generated key, and starts its accelerometer. */
function PhoneSensorSetup({ id, lat, lon }: Props) {
  const t = texts.value.phone;
  const [state, setState] = useState<'idle' | 'starting' | 'still'>('idle');
  const [failure, setFailure] = useState<unknown>(undefined);
  const current = phoneSensorStatus.value;
  const start = async (): Promise<void> => {
    setState('starting');
    setFailure(undefined);
    try {
      await startPhoneSensor(id, { lat, lon });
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
      <button type="button" class="btn main" disabled={state === 'starting'} onClick={() => void start()}>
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
  const isReachable = location.protocol === 'https:' && !/^(localhost|127\.|\[::1\])/.test(location.hostname);
  const address = `${location.origin}/devices#add`;
  return (
    <div role="alert">
      <p>{isReachable ? t.openOnPhone : t.needsAddress}</p>
      {isReachable && <QrCode text={address} label={address} />}
    </div>
  );
}
