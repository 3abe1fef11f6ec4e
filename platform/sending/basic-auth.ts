import { unescape } from 'node:querystring';

export const basicAuth = (user: string, password: string): string =>
  `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;

/** Undefined if the URL has neither a user nor a password. */
export const basicAuthOf = ({ username, password }: URL): string | undefined =>
  username === '' && password === '' ? undefined : basicAuth(unescape(username), unescape(password));
