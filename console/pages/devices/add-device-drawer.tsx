import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { deviceIdSchema, type DeviceListItem } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { deriveDeviceId, RESERVED_DEVICE_IDS } from '../../../core/identity/derive-device-id.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { useResource } from '../../api/use-resource.ts';
import { navigate } from '../../app/router.ts';
import { BehindMore } from '../../components/behind-more.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { CaseWarnings } from '../../components/case-warnings.tsx';
import { Form, TextField } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { SiteField } from '../../components/site-field.tsx';
import { useAction } from '../../components/use-action.ts';
import { texts } from '../../i18n/texts.ts';
import { monitorsColdStore } from '../../live/cold-store.ts';
import {
  deviceSetupCommands,
  EXAMPLE_READINGS,
  serialCommands,
  type DeviceSetupMethod,
  type NewDevice,
  type Quantity,
} from './commands.ts';
import { MAX_TEXT_LENGTH, nextNameInSeries, NO_POSITION, parseTags, TAGS_PATTERN, toPoint } from './device-form.ts';
import { EnrolmentToken, type IssuedToken } from './enrolment-token.tsx';
import { FirstReading } from './first-reading.tsx';
import { PhoneSensorSetup } from './phone-sensor-setup.tsx';
import { PositionField } from './position-field.tsx';
import { searchDevices } from './search-devices.ts';

const LOOKUP_DELAY_MS = 250;
const QUANTITIES = Object.keys(EXAMPLE_READINGS) as Quantity[];

/** An empty `id` is derived from the name. */
const EMPTY_DRAFT = { name: '', id: '', site: '', owner: '', tags: '', position: NO_POSITION };

/** Drawer that adds devices by enrolment token, command line or this phone, and confirms their first reading. */
export function AddDeviceDrawer({ onAdded }: { readonly onAdded: () => void }) {
  const { devices: t, device: labels, lifeCycle } = texts.value;
  const [method, setMethod] = useState<DeviceSetupMethod | 'phone'>('here');
  const [quantity, setQuantity] = useState<Quantity>('temperature');
  const [draft, setDraft] = useState(EMPTY_DRAFT);
  const [isIdEdited, setIdEdited] = useState(false);
  const [tokens, setTokens] = useState<readonly IssuedToken[]>([]);
  const [added, setAdded] = useState<DeviceListItem>();
  const { run, isBusy, error } = useAction();
  const drawer = useRef<HTMLElement>(null);
  // A passive effect would run later, and could take the focus from a field that is being typed in.
  useLayoutEffect(() => {
    drawer.current?.querySelector<HTMLElement>(added ? '.add-another' : '[name=name]')?.focus();
  }, [added]);
  const edit = (change: Partial<typeof draft>): void => setDraft((before) => ({ ...before, ...change }));
  const name = draft.name.trim();
  const similar = useSimilarDevices(isIdEdited ? draft.id : name && deriveDeviceId(name));
  const isTaken = (candidate: string): boolean => similar.some((each) => each.id === candidate);
  // A phone resumes under its id, with the key that it has stored.
  const isPhone = method === 'phone';
  const id = isIdEdited ? draft.id : name && deriveDeviceId(name, isPhone ? undefined : isTaken);
  const findIdError = (): string | undefined => {
    if (id === '') return undefined;
    if (!deviceIdSchema.safeParse(id).success) return t.nameInvalid;
    if (RESERVED_DEVICE_IDS.has(id)) return lifeCycle.idReserved(id);
    return isTaken(id) && !isPhone ? lifeCycle.idExists(id) : undefined;
  };
  const idError = findIdError();
  const isUsable = id !== '' && idError === undefined;
  const isMotion = isPhone || quantity === 'motion';
  const example = EXAMPLE_READINGS[quantity];
  const device: NewDevice = {
    id,
    name: name || null,
    site: draft.site.trim() || null,
    owner: draft.owner.trim() || null,
    tags: parseTags(draft.tags),
    position: toPoint(draft.position),
  };

  const add = async (): Promise<void> => {
    // The server also knows the ids of retired devices and of other zones.
    const body = { ...device, id: isIdEdited && id !== '' ? id : undefined };
    const reply = await callApi(devicesApi.add, { body });
    const issued = { token: reply.enrolment_token ?? '', expiresAt: reply.enrolment_expires_at ?? '' };
    setTokens([{ device: reply.device.id, ...issued }, ...tokens]);
    setAdded(reply.device);
    onAdded();
  };
  const addAnother = (): void => {
    // Seismic sensors that share a site or owner would have one vote between them.
    edit({ name: nextNameInSeries(name), id: '', position: NO_POSITION, ...(isMotion && { site: '', owner: '' }) });
    setIdEdited(false);
    setAdded(undefined);
  };
  const close = (): void => navigate(`${location.pathname}${location.search}`, 'replace');
  return (
    <aside
      ref={drawer}
      class="drawer add"
      aria-labelledby="add-title"
      onKeyDown={(event) => {
        if (event.key === 'Escape' && !drawer.current?.querySelector('dialog[open]')) close();
      }}
    >
      <header>
        <h2 id="add-title">{added ? lifeCycle.added(added.name ?? added.id) : t.add}</h2>
        <button class="btn bare square" aria-label={t.close} onClick={close}>
          <Icon name="cross" />
        </button>
      </header>
      {added && (
        <div class="steps panel-stack">
          <button class="btn add-another" onClick={addAnother}>
            <Icon name="plus" /> {lifeCycle.addAnother}
          </button>
          <EnrolmentToken labels={tokens} example={example} />
        </div>
      )}
      {/* Stays mounted, so that the map keeps its view for the next device. */}
      <div hidden={added !== undefined}>
        <Form
          class="steps panel-stack"
          onSubmit={() => void (method === 'here' && idError === undefined && !isBusy && run(add))}
        >
          {hasGlobalRole('operator') && (
            <p class="small soft">
              {lifeCycle.gatewayQuestion} <a href="/gateways">{lifeCycle.useGateway}</a>
            </p>
          )}
          <TextField
            label={labels.name}
            hint={similar.some((each) => each.name === name) ? lifeCycle.nameExists(name) : undefined}
            name="name"
            required={id === ''}
            maxLength={MAX_TEXT_LENGTH}
            placeholder={monitorsColdStore.value ? lifeCycle.coldStoreNameExample : lifeCycle.nameExample}
            autocomplete="off"
            value={draft.name}
            onValueChange={(value) => edit({ name: value })}
          />
          <TextField
            label={t.name}
            hint={idError ?? t.nameHint}
            value={id}
            spellcheck={false}
            autocomplete="off"
            aria-invalid={idError !== undefined}
            onValueChange={(value) => {
              edit({ id: value.trim() });
              setIdEdited(true);
            }}
            onBlur={() => setIdEdited(isIdEdited && draft.id !== '')}
          />
          {!isPhone && (
            <div class="field">
              {lifeCycle.measures}
              <SegmentedControl
                className="quantities"
                label={lifeCycle.measures}
                value={quantity}
                choices={QUANTITIES.map((each) => ({ value: each, text: lifeCycle.quantities[each] }))}
                onChange={(value) => {
                  setQuantity(value);
                  if (method === 'esp32') setMethod('here');
                }}
              />
              <small>{isMotion ? lifeCycle.oneVote : lifeCycle.measuresHint}</small>
            </div>
          )}
          <SiteField value={draft.site} onChange={(site) => edit({ site })} />
          <BehindMore unless={isMotion} label={lifeCycle.moreFields}>
            <div class="panel-stack">
              <TextField
                label={labels.owner}
                maxLength={MAX_TEXT_LENGTH}
                value={draft.owner}
                onValueChange={(owner) => edit({ owner })}
              />
              <TextField
                label={labels.tags}
                hint={labels.tagsHint}
                pattern={TAGS_PATTERN}
                value={draft.tags}
                onValueChange={(tags) => edit({ tags })}
              />
              <CaseWarnings tags={parseTags(draft.tags)} />
              <PositionField
                device={`#${tokens.length}`}
                hint={isMotion ? lifeCycle.needsPosition : undefined}
                value={draft.position}
                onChange={(position) => edit({ position })}
              />
            </div>
          </BehindMore>
          <SegmentedControl
            label={t.setupMethod}
            value={method}
            choices={[
              { value: 'here', text: lifeCycle.tokenMethod },
              { value: 'cli', text: t.commandLine },
              { value: 'shell', text: t.curlTab },
              ...(quantity === 'motion' ? [{ value: 'esp32', text: lifeCycle.seismicNode } as const] : []),
              { value: 'phone', text: texts.value.phone.tab },
            ]}
            onChange={(chosen) => {
              setMethod(chosen);
              if (chosen === 'phone' && id === '') edit({ name: 'my-sensor' });
            }}
          />
          {method === 'here' ? (
            <>
              {!isMotion && <p class="small soft">{lifeCycle.tokenMethodHint}</p>}
              {error !== undefined && <p role="alert">{error}</p>}
              <button class="btn main" disabled={isBusy || idError !== undefined}>
                {lifeCycle.addDevice}
              </button>
            </>
          ) : (
            isUsable && (
              <>
                {method === 'esp32' && (
                  <div class="field">
                    <a href="/manual/seismic-node.html">{t.firmwareGuide}</a>
                    {t.serialHint(`${id}.pem`)}
                    <CopyableCode text={serialCommands(device)} />
                  </div>
                )}
                {method === 'phone' ? (
                  <PhoneSensorSetup device={device} />
                ) : (
                  <div class="field">
                    {t.commandHint}
                    <CopyableCode text={deviceSetupCommands(method, { ...device, example })} />
                  </div>
                )}
                {method === 'esp32' && <p>{t.serialApiKeyHint}</p>}
                <FirstReading id={id} isRegistered={false} />
              </>
            )
          )}
        </Form>
      </div>
    </aside>
  );
}

/** Devices whose id contains the text. Not polled, so that a device that the shown command adds is not a conflict. */
function useSimilarDevices(text: string): readonly DeviceListItem[] {
  const [settled, setSettled] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), LOOKUP_DELAY_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return useResource(settled || undefined, (signal) => searchDevices(settled, signal)).data.value ?? [];
}
