import { useRef, useState } from 'preact/hooks';
import { channelsApi, phonesApi } from '../../../contracts/api/endpoints/channels.ts';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import type { Channel, NotificationRouteListItem } from '../../../contracts/api/notifications.ts';
import { PHONE_REMINDERS } from '../../../contracts/operations/routes.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole, mayCall } from '../../api/permissions.ts';
import type { BodyOf } from '../../api/request.ts';
import { sendChannelTest, type TestOutcome } from '../../components/send-channel-test.ts';
import { useAction } from '../../components/use-action.ts';
import { language, userLocale } from '../../i18n/texts.ts';
import { parseChannelForm } from './channel-form-values.ts';
import { hasAcknowledgeButton } from './channel-traits.ts';
import { unusedId } from './default-route.ts';
import { useFieldErrors } from './use-field-errors.ts';

export interface PhoneApp extends Pick<Channel, 'kind' | 'settings'> {
  readonly id: 'ntfy' | 'telegram' | 'email' | 'slack';
  /** The channel's fields that are asked for. All others keep their defaults. */
  readonly fields: readonly string[];
}

export const PHONE_APPS: readonly PhoneApp[] = [
  { id: 'ntfy', kind: 'webhook', settings: { preset: 'ntfy' }, fields: ['url'] },
  { id: 'telegram', kind: 'telegram', settings: {}, fields: ['token', 'to'] },
  { id: 'email', kind: 'email', settings: {}, fields: ['host', 'port', 'security', 'user', 'password', 'from', 'to'] },
  { id: 'slack', kind: 'webhook', settings: { preset: 'slack' }, fields: ['url'] },
];

/** Whoever may not add channels adds an own phone instead, whose route the API creates. */
export const addsOwnPhone = (): boolean => !mayCall(channelsApi.add);
export const OWN_PHONE_APPS = PHONE_APPS.filter(({ id }) => id === 'ntfy' || id === 'telegram');

const updateChannel = (id: string, body: object): Promise<Channel> =>
  callApi(addsOwnPhone() ? phonesApi.update : channelsApi.update, { params: { id }, body });

export interface PhoneSetupContext {
  readonly channels: readonly Channel[];
  readonly routes: readonly NotificationRouteListItem[];
  readonly reload: () => void;
}

/** Settings that a server or a bot may not support. A test that fails because of one names it. */
type Extra = 'replies' | 'dead_man_switch';

/** One dead man's switch is enough, and each uses up ntfy's daily quota. */
function extrasOf({ id }: PhoneApp, channels: readonly Channel[]): readonly Extra[] {
  if (id !== 'ntfy') return id === 'telegram' ? ['replies'] : [];
  const hasSwitch = channels.some(({ settings, disabled }) => settings.dead_man_switch === true && !disabled);
  return hasGlobalRole('admin') && !hasSwitch ? ['replies', 'dead_man_switch'] : ['replies'];
}

/** Saves the channel, adds its route and sends a test. After a failure, `submit` corrects the channel and does what is left. */
export function usePhoneSetup(app: PhoneApp, { channels, routes, reload }: PhoneSetupContext) {
  const { fieldErrors, describe, clear } = useFieldErrors(['name', ...app.fields]);
  const { run, isBusy, error } = useAction(describe);
  const [outcome, setOutcome] = useState<TestOutcome>();
  const [extras] = useState(() => extrasOf(app, channels));
  const [unavailable, setUnavailable] = useState<Partial<Record<Extra, string>>>({});
  const saved = useRef<Channel | undefined>(undefined);
  const needsRoute = useRef(false);

  const saveChannel = async (form: FormData): Promise<Channel> => {
    // A corrected server or bot may support what the last one did not.
    const turnedOn = Object.fromEntries(extras.map((extra) => [extra, true]));
    const fields = { ...parseChannelForm(form, app.kind, saved.current?.settings), ...turnedOn };
    if (addsOwnPhone()) return await saveOwnPhone(app, fields, saved.current);
    if (saved.current) return await updateChannel(saved.current.id, fields);
    needsRoute.current = form.has('use_for_all');
    const body = {
      ...fields,
      ...app.settings,
      id: unusedId(fields.name, channels),
      ...(needsRoute.current && hasGlobalRole('admin') && { health_notices: true }),
    };
    // The fields depend on the channel type, and the API validates them.
    return (await callApi(channelsApi.add, { body: body as BodyOf<typeof channelsApi.add> })).channel;
  };

  /** Turns off each extra that fails the test, so that alerts arrive without it. */
  const test = async (channel: Channel): Promise<TestOutcome> => {
    const result = await sendChannelTest(channel);
    const failed = extras.find((extra) => channel.settings[extra] === true && result.reason?.includes(extra));
    if (failed === undefined) return result;
    saved.current = await updateChannel(channel.id, { [failed]: false });
    setUnavailable((before) => ({ ...before, [failed]: result.reason }));
    return await test(saved.current);
  };

  const setUp = async (form: FormData): Promise<void> => {
    clear();
    setOutcome(undefined);
    setUnavailable({});
    const channel = await saveChannel(form);
    saved.current = channel;
    if (needsRoute.current) await addRouteFor(channel, routes);
    needsRoute.current = false;
    reload();
    setOutcome(await test(channel));
  };

  const submit = async (form: FormData): Promise<void> => {
    await run(() => setUp(form));
    reload();
  };
  const testAgain = async (): Promise<TestOutcome | undefined> => {
    let result: TestOutcome | undefined;
    await run(async () => {
      result = saved.current && (await test(saved.current));
      setOutcome(result);
    });
    reload();
    return result;
  };
  return {
    submit,
    testAgain,
    isBusy,
    isSaved: saved.current !== undefined,
    outcome,
    error,
    fieldErrors,
    extras,
    unavailable,
  };
}

async function saveOwnPhone(
  app: PhoneApp,
  form: Record<string, unknown>,
  saved: Channel | undefined,
): Promise<Channel> {
  const fields = Object.fromEntries(['name', 'replies', ...app.fields].map((name) => [name, form[name]]));
  if (saved) return await updateChannel(saved.id, fields);
  const body = { ...fields, app: app.id, language: language.value, time_zone: userLocale.value.timeZone };
  return await callApi(phonesApi.add, { body: body as BodyOf<typeof phonesApi.add> });
}

async function addRouteFor(channel: Channel, routes: PhoneSetupContext['routes']): Promise<void> {
  const body = {
    id: unusedId(channel.name, routes),
    name: channel.name,
    channels: [channel.id],
    language: language.value,
    time_zone: userLocale.value.timeZone,
    ...(channel.zones && { zones: channel.zones }),
    ...(hasAcknowledgeButton(channel) && { acknowledge_by_link: true }),
    ...PHONE_REMINDERS,
  };
  await callApi(routesApi.add, { body });
}
