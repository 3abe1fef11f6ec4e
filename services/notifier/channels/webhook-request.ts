import { unescape } from 'node:querystring';
import type { ChannelConfigurationOf } from '../../../control/notifications/channels/configuration.ts';
import { basicAuthHeaderFromUrl } from '../../../platform/sending/basic-auth.ts';
import { JSON_HEADERS } from './requests.ts';

/** What every request to a webhook's server needs. The login moves from the URL to a header. */
export function webhookRequestOf({ url: target, token, ca }: ChannelConfigurationOf<'webhook'>) {
  const url = new URL(target);
  const authorization = token === null ? basicAuthHeaderFromUrl(url) : `Bearer ${token}`;
  const secrets = [token, authorization?.split(' ')[1], ...secretsIn(url)];
  url.username = '';
  url.password = '';
  return { url, headers: { ...JSON_HEADERS, ...(authorization && { authorization }) }, ca, secrets };
}

/** URL parts to redact from errors: the password, the query, and the last or any long path segment. */
function secretsIn({ password, pathname, searchParams }: URL): readonly string[] {
  const segments = pathname.split('/').filter(Boolean);
  const likely = segments.filter((segment, index) => index === segments.length - 1 || segment.length >= 12);
  return [...[password, ...likely].flatMap((part) => [part, unescape(part)]), ...searchParams.values()];
}
