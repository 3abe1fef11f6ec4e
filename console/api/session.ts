import { signal } from '@preact/signals';
import { z } from 'zod';
import {
  meSchema,
  sessionSchema,
  type Join,
  type Me,
  type Session,
  type SignIn,
} from '../../contracts/api/sessions.ts';
import { ApiError } from './api-error.ts';
import { request } from './request.ts';

/** Who is signed in: null for nobody, undefined while that is being found out. */
export const me = signal<Me | null | undefined>(undefined);

/** What an admin has to add before the API answers anything else. */
export type Owed = 'password-missing' | 'second-factor-missing';
export const owed = signal<Owed | undefined>(undefined);

/** Half of what refreshes a session; the other half is a cookie, which this page cannot read. */
const SECRET = 'telltale-session';
/** Tabs refresh one after the other. */
const LOCK = 'telltale-session';
const RENEW_BEFORE_MS = 30_000;

/** Whether requests go out, and do not wait for a session to be refreshed. */
export const mayAsk = signal(false);

let access: { readonly token: string; readonly endsAt: number } | undefined;
let refreshing: Promise<void> | undefined;

function keep({ access_token: token, expires_in_s: seconds, secret }: Session): void {
  access = { token, endsAt: performance.now() + seconds * 1000 };
  mayAsk.value = true;
  if (secret !== undefined) localStorage.setItem(SECRET, secret);
}

function forget(): void {
  access = undefined;
  mayAsk.value = false;
  localStorage.removeItem(SECRET);
  owed.value = undefined;
  me.value = null;
}

/** Of the session, as good for half a minute at least. */
export async function accessToken(): Promise<string> {
  if (access === undefined || access.endsAt - performance.now() < RENEW_BEFORE_MS) await refresh();
  if (access === undefined) throw new ApiError(undefined);
  return access.token;
}

/** The API does not take the token any longer, although its time is not over. */
export function dropAccess(): void {
  access = undefined;
}

async function refresh(): Promise<void> {
  refreshing ??= renewInTurn().finally(() => {
    refreshing = undefined;
  });
  await refreshing;
}

/** Web Locks need a secure context. Over plain HTTP, concurrent tabs rely on the server's refresh grace period. */
async function renewInTurn(): Promise<void> {
  await ('locks' in navigator ? navigator.locks.request(LOCK, renew) : renew());
}

async function renew(): Promise<void> {
  const secret = localStorage.getItem(SECRET);
  try {
    if (secret === null) throw new ApiError({ type: '', title: 'signed out', status: 401, code: 'signed-out' });
    const { data } = await request(sessionSchema, '/v1/sessions/refresh', { method: 'POST', body: { secret } });
    keep(data);
  } catch (error) {
    // Only a refusal ends a session: who is offline stays signed in.
    if (error instanceof ApiError && (error.status === 401 || error.status === 403)) forget();
    throw error;
  }
}

export async function loadMe(): Promise<void> {
  const token = await accessToken();
  const { data } = await request(meSchema, '/v1/me', { headers: { authorization: `Bearer ${token}` } });
  // The user may have signed out while the request was in flight.
  if (hasSession()) me.value = data;
}

export async function signIn(how: SignIn): Promise<void> {
  const body = { ...how, client: 'browser' } satisfies SignIn;
  keep((await request(sessionSchema, '/v1/sessions', { method: 'POST', body })).data);
  await loadMe();
}

/** Makes an account, and is signed in. */
export async function join(person: Join): Promise<void> {
  const body = { ...person, client: 'browser' } satisfies Join;
  keep((await request(sessionSchema, '/v1/accounts/join', { method: 'POST', body })).data);
  await loadMe();
}

/** Whether somebody may be signed in here, before the API has been asked. */
export const hasSession = (): boolean => localStorage.getItem(SECRET) !== null;

/** Goes on with the session that this browser has. */
export async function resume(): Promise<void> {
  if (!hasSession()) {
    me.value = null;
    return;
  }
  await loadMe();
}

export async function signOut(): Promise<void> {
  const token = access?.token;
  forget();
  if (token === undefined) return;
  const headers = { authorization: `Bearer ${token}` };
  await request(z.unknown(), '/v1/sessions/current', { method: 'DELETE', headers }).catch(() => undefined);
}

/** Another tab has signed out. */
addEventListener('storage', ({ key, newValue }) => {
  if (key === SECRET && newValue === null && me.value !== null) forget();
});
