import { useState } from 'preact/hooks';
import secureSketch from '../../../clients/arduino/examples/SecureThermometer/SecureThermometer.ino?raw';
import sketch from '../../../clients/arduino/examples/Thermometer/Thermometer.ino?raw';
import script from '../../../clients/python/examples/thermometer.py?raw';
import boardScript from '../../../clients/python/examples/thermometer_esp32.py?raw';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { useApi } from '../../api/use-api.ts';
import { describeError } from '../../app/toast.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { isLoopback } from '../../format/public-address.ts';
import { deviceCodeTexts } from '../../i18n/device-code.ts';
import { texts } from '../../i18n/texts.ts';
import { isMotion } from '../gateways/gateway-status.tsx';
import { enrolmentCommands } from './commands.ts';
import {
  deviceFolder,
  fillExample,
  fillMicroPythonExample,
  runScriptCommands,
  type ExampleValues,
} from './fill-example.ts';

const CLIENTS = ['Python', 'Arduino', 'MicroPython'] as const;
type Client = (typeof CLIENTS)[number];
const PYTHON_CLIENT = '/downloads/telltale.py';
const ARDUINO_LIBRARY = '/downloads/Telltale.zip';

/** Code that enrols a device with its token and sends a reading, for an address that the user can correct. */
export function DeviceCode(device: Omit<ExampleValues, 'ingestUrl'>) {
  const t = deviceCodeTexts.value;
  const suggested = useApi(devicesApi.getIngestAddress);
  const [typed, setTyped] = useState<string>();
  // Kept here, because the examples unmount while the address is invalid.
  const [client, setClient] = useState<Client>('Python');
  const error = suggested.error.value;
  if (suggested.data.value === undefined && error === undefined) return null;
  const address = typed ?? suggested.data.value?.url ?? '';
  const isValid = /^https?:\/\//i.test(address) && URL.canParse(address);
  const values = isValid ? { ...device, ingestUrl: new URL(address).origin } : undefined;
  const addressHint = suggested.data.value?.is_configured ? undefined : t.addressDerived;
  const [metric] = device.reading;
  return (
    <>
      {error !== undefined && <p role="alert">{describeError(error)}</p>}
      <TextField
        label={t.address}
        hint={isValid ? addressHint : t.addressInvalid}
        value={address}
        spellcheck={false}
        aria-invalid={!isValid}
        onValueChange={(text) => setTyped(text.trim())}
        // Enter would submit the surrounding dialog, and the token cannot be shown again.
        onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
      />
      {isMotion(metric) && (
        <a href="/manual/seismic-node.html" target="_blank">
          {t.seismicNode}
        </a>
      )}
      {values && !isMotion(metric) && (
        <Examples
          values={values}
          suggestedUrl={suggested.data.value?.url ?? address}
          client={client}
          onClientChange={setClient}
        />
      )}
      {values && (
        <details>
          <summary>{texts.value.lifeCycle.tryInShell}</summary>
          <div class="field shell">
            {texts.value.devices.commandHint}
            <CopyableCode
              text={enrolmentCommands({ id: device.id, example: device.reading }, device.token, values.ingestUrl)}
            />
          </div>
        </details>
      )}
    </>
  );
}

interface ExamplesProps {
  readonly values: ExampleValues;
  readonly suggestedUrl: string;
  readonly client: Client;
  readonly onClientChange: (client: Client) => void;
}

function Examples({ values, suggestedUrl, client, onClientChange }: ExamplesProps) {
  const t = deviceCodeTexts.value;
  const { protocol, hostname } = new URL(values.ingestUrl);
  // Typing another address does not turn on LAN access, so the advice stays.
  const loopback = [hostname, new URL(suggestedUrl).hostname].find(isLoopback);
  const isSecure = protocol === 'https:';
  const clientLink = (
    <a href={PYTHON_CLIENT} download>
      {t.download('telltale.py')}
    </a>
  );
  return (
    <div class="example-code">
      <SegmentedControl
        label={t.client}
        value={client}
        choices={CLIENTS.map((value) => ({ value, text: value }))}
        onChange={onClientChange}
      />
      {client !== 'Python' && loopback !== undefined && (
        <p class="flagged">
          <Icon name="moderate" /> {t.loopback(loopback)}{' '}
          <a href="/manual/get-started.html#lan-access" target="_blank">
            {t.lanAccess}
          </a>
        </p>
      )}
      {client === 'Python' && (
        <>
          <p>
            {clientLink} {t.besideScript}
          </p>
          <CopyableCode text={fillExample(script, values)} isMain />
          <details class="one-paste">
            <summary>{t.onePaste}</summary>
            <p>{t.paste(`~/${deviceFolder(values.id)}`, isLoopback(hostname) || isLoopback(location.hostname))}</p>
            <CopyableCode text={runScriptCommands(script, values, location.origin + PYTHON_CLIENT)} />
          </details>
        </>
      )}
      {client === 'MicroPython' && (
        <>
          <p>
            {clientLink} {t.copyToBoard} {isSecure && t.copyCertificate}
          </p>
          <CopyableCode text={fillMicroPythonExample(boardScript, values)} isMain />
        </>
      )}
      {client === 'Arduino' && (
        <>
          <p>
            <a href={ARDUINO_LIBRARY} download>
              {t.download('Telltale.zip')}
            </a>{' '}
            {t.addLibrary} {isSecure && t.pasteCertificate}
          </p>
          <CopyableCode text={fillExample(isSecure ? secureSketch : sketch, values)} isMain />
        </>
      )}
    </div>
  );
}
