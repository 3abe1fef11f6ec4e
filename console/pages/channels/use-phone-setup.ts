import { useRef, useState } from 'preact/hooks';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import { routesApi } from '../../../contracts/api/endpoints/routes.ts';
import type { Channel, NotificationRouteListItem } from '../../../contracts/api/notifications.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import type { BodyOf } from '../../api/request.ts';
import { sendChannelTest, type TestOutcome } from '../../components/send-channel-test.ts';
import { useAction } from '../../components/use-action.ts';
import { language, userLocale } from '../../i18n/texts.ts';
import { parseChannelForm } from './channel-form-values.ts';
import { isNtfyChannel } from './channel-traits.ts';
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

export interface PhoneSetupContext {
  readonly channels: readonly Channel[];
  readonly routes: readonly NotificationRouteListItem[];
  readonly reload: () => void;
}

/** Saves the channel, adds its route and sends a test. After a failure, `submit` corrects the channel and does what is left. */
export function usePhoneSetup(app: PhoneApp, { channels, routes, reload }: PhoneSetupContext) {
  const { fieldErrors, describe, clear } = useFieldErrors(['name', ...app.fields]);
  const { run, isBusy, error } = useAction(describe);
  const [outcome, setOutcome] = useState<TestOutcome>();
  const saved = useRef<Channel>();
  const needsRoute = useRef(false);

  const saveChannel = async (form: FormData): Promise<Channel> => {
    const fields = parseChannelForm(form, app.kind, saved.current?.settings);
    if (saved.current) return await callApi(channelsApi.update, { params: { id: saved.current.id }, body: fields });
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

  const setUp = async (form: FormData): Promise<void> => {
    clear();
    setOutcome(undefined);
    const channel = await saveChannel(form);
    saved.current = channel;
    if (needsRoute.current) await addRouteFor(channel, routes);
    needsRoute.current = false;
    reload();
    setOutcome(await sendChannelTest(channel));
  };

  const submit = async (form: FormData): Promise<void> => {
    await run(() => setUp(form));
    reload();
  };
  return { submit, isBusy, isSaved: saved.current !== undefined, outcome, error, fieldErrors };
}

async function addRouteFor(channel: Channel, routes: PhoneSetupContext['routes']): Promise<void> {
  const body = {
    id: unusedId(channel.name, routes),
    name: channel.name,
    channels: [channel.id],
    language: language.value,
    time_zone: userLocale.value.timeZone,
    ...(channel.zones && { zones: channel.zones }),
    ...(isNtfyChannel(channel) && { acknowledge_by_link: true }),
  };
  await callApi(routesApi.add, { body });
}
