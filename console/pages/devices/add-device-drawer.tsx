import { useEffect, useRef, useState } from 'preact/hooks';
import { deviceIdSchema, devicesSchema, type ListedDevice } from '../../../contracts/api/devices.ts';
import { callApi, withQuery } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { navigate } from '../../app/router.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Form, TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { texts } from '../../i18n/texts.ts';
import { AddWithEnrolmentToken } from './add-with-enrolment-token.tsx';
import { setupCommands, firmwareSnippet, type SetupMethod } from './commands.ts';
import { PhoneSensorSetup } from './phone-sensor-setup.tsx';

const REFRESH_INTERVAL_MS = 2000;
/** Page size when looking up a device: the search matches every id that contains the text. */
const SEARCH_LIMIT = 1000;

/** Drawer that adds a device by enrolment token, command line or this phone, and confirms its first reading. */
export function AddDeviceDrawer() {
  const t = texts.value.devices;
  const [kind, setKind] = useState<SetupMethod | 'phone'>(isPhone() ? 'phone' : 'cli');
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
          label={t.kind}
          value={kind}
          choices={[
            { value: 'cli', text: t.commandLine },
            { value: 'shell', text: t.shell },
            { value: 'esp32', text: 'ESP32' },
            { value: 'here', text: t.qrCode },
            { value: 'phone', text: texts.value.phone.kind },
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
                {t.runHere}
                <CopyableCode text={setupCommands(kind, device)} />
              </div>
            )}
            {kind === 'esp32' && (
              <div class="field">
                {t.inFirmware}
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
async function findDevice(id: string, signal: AbortSignal): Promise<ListedDevice | undefined> {
  const path = withQuery('/v1/devices', { text: id, limit: SEARCH_LIMIT });
  return (await callApi(devicesSchema, path, { signal })).items.find((device) => device.id === id);
}
