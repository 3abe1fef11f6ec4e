import { unescape } from 'node:querystring';

export const basicAuthHeader = (user: string, password: string): string =>
  `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;

/** Undefined if the URL has neither a user nor a password. */
export const basicAuthHeaderFromUrl = ({ username, password }: URL): string | undefined =>
  username === '' && password === '' ? undefined : basicAuthHeader(unescape(username), unescape(password));
