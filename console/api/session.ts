import { signal } from '@preact/signals';
import { profileApi } from '../../contracts/api/endpoints/profile.ts';
import { sessionsApi } from '../../contracts/api/endpoints/sessions.ts';
import type { SignUpRequest, CurrentUser, Session, SignInRequest } from '../../contracts/api/sessions.ts';
import { ApiError } from './api-error.ts';
import { request } from './request.ts';

/** The signed-in account; null if signed out, undefined while the session is being restored. */
export const currentUser = signal<CurrentUser | null | undefined>(undefined);

/** A credential that an admin must set up before the API accepts other requests. */
export type MissingCredential = 'password-missing' | 'second-factor-missing';
export const missingCredential = signal<MissingCredential | undefined>(undefined);

/** Storage key of the refresh secret. A refresh also needs the HttpOnly session cookie. */
const SECRET_STORAGE_KEY = 'telltale-session';
/** Name of the Web Lock that serialises session refreshes across tabs. */
const REFRESH_LOCK = 'telltale-session';
const RENEW_BEFORE_MS = 30_000;

/** True once an access token has been obtained, so that requests no longer wait for the first refresh. */
export const hasAccessToken = signal(false);

let access: { readonly token: string; readonly endsAt: number } | undefined;
let refreshing: Promise<void> | undefined;

function saveSession({ access_token: token, expires_in_s: seconds, secret }: Session): void {
  access = { token, endsAt: performance.now() + seconds * 1000 };
  hasAccessToken.value = true;
  if (secret !== undefined) localStorage.setItem(SECRET_STORAGE_KEY, secret);
}

function clearSession(): void {
  access = undefined;
  hasAccessToken.value = false;
  localStorage.removeItem(SECRET_STORAGE_KEY);
  missingCredential.value = undefined;
  currentUser.value = null;
}

/** Returns an access token, refreshing the session first if the token expires within `RENEW_BEFORE_MS`. */
export async function getAccessToken(): Promise<string> {
  if (access === undefined || access.endsAt - performance.now() < RENEW_BEFORE_MS) await refresh();
  if (access === undefined) throw new ApiError(undefined);
  return access.token;
}

/** Discards an unexpired access token that the API has rejected. */
export function discardAccessToken(): void {
  access = undefined;
}

async function refresh(): Promise<void> {
  refreshing ??= renewWithLock().finally(() => {
    refreshing = undefined;
  });
  await refreshing;
}

/** Web Locks need a secure context. Over plain HTTP, concurrent tabs rely on the server's refresh grace period. */
async function renewWithLock(): Promise<void> {
  await ('locks' in navigator ? navigator.locks.request(REFRESH_LOCK, renew) : renew());
}

async function renew(): Promise<void> {
  const secret = localStorage.getItem(SECRET_STORAGE_KEY);
  try {
    if (secret === null) throw new ApiError({ type: '', title: 'signed out', status: 401, code: 'signed-out' });
    const { data } = await request(sessionsApi.refresh, { body: { secret } });
    saveSession(data);
  } catch (error) {
    // Only a 401 or 403 ends the session: a user who is offline stays signed in.
    if (error instanceof ApiError && (error.status === 401 || error.status === 403)) clearSession();
    throw error;
  }
}

export async function loadCurrentUser(): Promise<void> {
  const token = await getAccessToken();
  const { data } = await request(profileApi.get, {}, `Bearer ${token}`);
  // The user may have signed out while the request was in flight.
  if (hasStoredSession()) currentUser.value = data;
}

export async function signIn(credentials: SignInRequest): Promise<void> {
  const body = { ...credentials, client: 'browser' } satisfies SignInRequest;
  saveSession((await request(sessionsApi.signIn, { body })).data);
  await loadCurrentUser();
}

export async function signUp(person: SignUpRequest): Promise<void> {
  const body = { ...person, client: 'browser' } satisfies SignUpRequest;
  saveSession((await request(sessionsApi.signUp, { body })).data);
  await loadCurrentUser();
}

/** Whether this browser has a stored session. The API may still reject it. */
export const hasStoredSession = (): boolean => localStorage.getItem(SECRET_STORAGE_KEY) !== null;

export async function restoreSession(): Promise<void> {
  if (!hasStoredSession()) {
    currentUser.value = null;
    return;
  }
  await loadCurrentUser();
}

export async function signOut(): Promise<void> {
  const token = access?.token;
  clearSession();
  if (token === undefined) return;
  await request(sessionsApi.signOut, {}, `Bearer ${token}`).catch(() => undefined);
}

/** Sign out when another tab does. */
addEventListener('storage', ({ key, newValue }) => {
  if (key === SECRET_STORAGE_KEY && newValue === null && currentUser.value !== null) clearSession();
});
