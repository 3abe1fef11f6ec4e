import { createHash, timingSafeEqual } from 'node:crypto';

const AUTHORIZATION = /^(Bearer|Token|Basic) +(\S+)$/i;

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
const passwordOf = (login: string): string => login.slice(login.indexOf(':') + 1);

/** Whether a request has the secret in one of the places where InfluxDB's clients put it. User names are ignored. */
export function hasSecret(secret: string, authorization: string, query: URLSearchParams): boolean {
  const [, scheme = '', credential = ''] = AUTHORIZATION.exec(authorization) ?? [];
  const candidates = [query.get('p') ?? ''];
  if (scheme.toLowerCase() === 'basic') candidates.push(passwordOf(Buffer.from(credential, 'base64').toString()));
  else candidates.push(credential);
  if (scheme.toLowerCase() === 'token') candidates.push(passwordOf(credential));
  return candidates.some((candidate) => timingSafeEqual(digest(candidate), digest(secret)));
}

/** Removes a login from the query, because the console shows each request's path. */
export function withoutLogin(url: string, query: URLSearchParams): string {
  if (!query.has('p')) return url;
  const rest = new URLSearchParams([...query].filter(([name]) => name !== 'u' && name !== 'p'));
  const path = url.slice(0, url.indexOf('?'));
  return rest.size === 0 ? path : `${path}?${rest.toString()}`;
}
