import type { Channel } from '../../../contracts/api/notifications.ts';
import { FIELD_POLICIES } from '../../../contracts/operations/channels.ts';
import { isSealedField, type ChannelConfiguration } from './configuration.ts';

/** The part of a configuration that the API returns. Never includes credentials or webhook URLs. */
export function describeConfiguration(
  configuration: ChannelConfiguration,
  showsRecipients: boolean,
): Pick<Channel, 'where' | 'settings' | 'unconfirmed'> {
  const { kind, ...fields } = configuration;
  const readable = Object.entries(fields).filter(([field, value]) => !isSealedField(kind, field) && value !== null);
  const settings: Channel['settings'] = {
    ...Object.fromEntries(readable),
    ...('to' in fields && { recipients: fields.to.length, ...(showsRecipients && { to: fields.to }) }),
    ...('token' in fields && { has_token: fields.token !== null }),
  };
  if (configuration.kind === 'email') {
    const { host, user, password, oauth } = configuration;
    const client = oauth && { oauth: { token_url: oauth.token_url, client_id: oauth.client_id, scope: oauth.scope } };
    return { where: host, settings: { ...settings, user, has_password: password !== null, ...client } };
  }
  if (configuration.kind === 'push') return { where: 'phones and browsers', settings };
  // Success does not confirm delivery: Home Assistant returns 200 for unknown webhook ids, and Teams and Twilio respond
  // before delivering.
  const isUnconfirmed = kind === 'twilio' || settings.preset === 'home-assistant' || settings.preset === 'teams';
  const url = 'url' in configuration ? configuration.url : (configuration.api_url ?? FIELD_POLICIES[kind].apiUrl);
  return { where: new URL(url ?? '').host, settings, ...(isUnconfirmed && { unconfirmed: true }) };
}
