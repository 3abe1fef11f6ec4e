import { currentUrl, navigate } from './router.ts';

const STORAGE_KEY = 'telltale-acknowledge-link';
const LINK = /^\/alerts\/[\w-]+#(?:take|mute)$/;

const currentLink = (): string => currentUrl.value.pathname + currentUrl.value.hash;

/** Whether the page was opened by a notification's acknowledge link. */
export const isAcknowledgeLink = (): boolean => LINK.test(currentLink()) && currentUrl.value.hash === '#take';

/** Single sign-on leaves the console and returns to `/`, so a link to acknowledge or mute must be stored first. */
export function saveAcknowledgeLink(): void {
  if (LINK.test(currentLink())) sessionStorage.setItem(STORAGE_KEY, currentLink());
}

export function restoreAcknowledgeLink(): void {
  const link = sessionStorage.getItem(STORAGE_KEY);
  sessionStorage.removeItem(STORAGE_KEY);
  if (link !== null && location.pathname === '/') navigate(link, 'replace');
}
