import { PrivateCookie, type PrivateCookieOptions } from '../../http/private-cookie.ts';

/** Has the refresh token of a browser. */
export const openSessionCookie = (server: Pick<PrivateCookieOptions, 'port' | 'isSecure'>): PrivateCookie =>
  new PrivateCookie({ ...server, name: 'telltale-refresh', path: '/v1/sessions', goodForS: 30 * 86_400 });
