import { useRef, useState } from 'preact/hooks';
import type { Device } from '../../../contracts/api/devices.ts';
import { credentialsApi } from '../../../contracts/api/endpoints/credentials.ts';
import type { ContinuedValue } from '../../../contracts/api/replacements.ts';
import type { FieldMapping } from '../../../contracts/protocol/gateway.ts';
import { callApi } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Checkbox, SelectField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { exampleReadingFor } from '../devices/commands.ts';
import { EnrolmentToken, type IssuedToken } from '../devices/enrolment-token.tsx';
import { HardwareOptions, type OfferedSensor } from './replacement-options.tsx';
import { ValueRow, type ValueChoices } from './replacement-values.tsx';
import { useCalibrations } from './use-calibrations.ts';

const POLL_INTERVAL_MS = 2000;
const NO_CHOICES: ValueChoices = { fields: {}, without: [] };

/** A revocation takes effect at once, so its time is not compared with the browser's estimate of the server's clock. */
export const hasValidKey = ({ keys }: Device): boolean =>
  keys.some((key) => key.revoked_at === null && (key.not_after === null || Date.parse(key.not_after) > serverNowMs()));

interface ReplaceDialogProps {
  readonly device: Device;
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

/** Replaces a device's hardware by a gateway's sensor, or issues a token for new hardware or a lost key, and shows it. */
export function ReplaceDialog({ device, onChanged, onClose }: ReplaceDialogProps) {
  const t = texts.value.lifeCycle;
  const [isReplacement] = useState(hasValidKey(device) || device.gateway !== undefined);
  const [example] = useState(exampleReadingFor(device.metrics));
  const [hasHistory] = useState(device.metrics.length > 0);
  const issued = useRef<IssuedToken | undefined>(undefined);
  const [token, setToken] = useState<IssuedToken>();
  const name = device.name ?? device.id;
  const [chosen, setChosen] = useState<OfferedSensor>();
  const [choices, setChoices] = useState(NO_CHOICES);
  const params = { id: device.id };
  const choice = chosen && { sensor: chosen.sensor, gateway: chosen.gateway, ...choices };
  const calibrations = useCalibrations(device);
  const check = useResource(
    JSON.stringify(choice ?? null),
    (signal) => callApi(credentialsApi.checkReplacement, { params, body: choice ?? {}, signal }),
    POLL_INTERVAL_MS,
  );
  const { values, can_enrol: canEnrol = device.gateway === undefined } = check.data.value ?? {};
  const isToken = chosen === undefined && canEnrol;
  const submit = async (form: FormData): Promise<void> => {
    const model = getFormText(form, 'model') || undefined;
    const body = {
      ...(choice && { ...choice, fields: values ? shownFields(values) : undefined, model }),
      keep_calibration: form.has('keep') || undefined,
    };
    const reply = await callApi(credentialsApi.replaceHardware, { params, body });
    if ('token' in reply) issued.current = { device: device.id, token: reply.token, expiresAt: reply.expires_at };
    onChanged();
  };
  const choose = (sensor: OfferedSensor | undefined): void => {
    setChosen(sensor);
    setChoices(NO_CHOICES);
  };
  if (token !== undefined) {
    return (
      <Dialog
        key="token"
        title={t.tokenTitle(name)}
        submitLabel={t.done}
        cancelLabel={null}
        onSubmit={() => undefined}
        onClose={onClose}
      >
        {device.state === 'disabled' && <p>{t.enableFirst}</p>}
        <EnrolmentToken labels={[token]} example={example} hasHistory={hasHistory} />
      </Dialog>
    );
  }
  const isCalibrated = calibrations.loaded.current()?.items.some((each) => each.ended_at === null);
  const tokenTexts = isReplacement ? [t.replaceHint, t.replaceConfirm] : [t.newTokenHint, t.newTokenConfirm];
  const sensorHint = values === null ? t.newSensor.movedHint : t.newSensor.hint;
  const [hint, submitLabel = ''] = isToken ? tokenTexts : [chosen && sensorHint, t.newSensor.confirm];
  return (
    <Dialog
      key="confirm"
      title={isReplacement ? t.replaceTitle(name) : t.newTokenTitle(name)}
      submitLabel={submitLabel}
      isSubmitDisabled={!isToken && check.current()?.values === undefined}
      onSubmit={submit}
      onClose={() => (issued.current === undefined ? onClose() : setToken(issued.current))}
    >
      <AsyncContent from={check} keepsPrevious>
        {(loaded) => <HardwareOptions device={device} check={loaded} chosen={chosen} onChoose={choose} />}
      </AsyncContent>
      {chosen?.models && (
        <SelectField
          label={t.newSensor.model}
          name="model"
          required
          options={['', ...chosen.models].map((each) => [each, each])}
        />
      )}
      {chosen &&
        values
          ?.filter(({ metric, watched, field }) => watched || field !== null || choices.without.includes(metric))
          .map((value) => (
            <ValueRow key={value.metric} sensor={chosen} {...{ value, device, choices }} onChange={setChoices} />
          ))}
      {hint !== undefined && <p>{hint}</p>}
      {isReplacement && hint !== undefined && (isCalibrated ?? calibrations.probes.length > 0) && (
        <Checkbox name="keep" label={t.keepCalibration} />
      )}
    </Dialog>
  );
}

/** Submitting confirms the fields and units that the dialog shows. */
const shownFields = (values: readonly ContinuedValue[]): FieldMapping =>
  Object.fromEntries(values.flatMap(({ metric, field, unit }) => (field === null ? [] : [[field, [metric, unit]]])));
