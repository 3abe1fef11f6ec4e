import { PrivateCookie, type PrivateCookieOptions } from '../../http/private-cookie.ts';

/** The cookie that holds a browser's refresh token. */
export const openSessionCookie = (server: Pick<PrivateCookieOptions, 'port' | 'isSecure'>): PrivateCookie =>
  new PrivateCookie({ ...server, name: 'telltale-refresh', path: '/v1/sessions', maxAgeS: 30 * 86_400 });
