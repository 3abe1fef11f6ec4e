import { currentUrl, navigate } from './router.ts';

const STORAGE_KEY = 'telltale-acknowledge-link';
const LINK = /^\/alerts\/[\w-]+#take$/;

const currentLink = (): string => currentUrl.value.pathname + currentUrl.value.hash;

/** Whether the page was opened by a notification's acknowledge link. */
export const isAcknowledgeLink = (): boolean => LINK.test(currentLink());

/** Single sign-on leaves the console and returns to `/`, so the link must be stored first. */
export function saveAcknowledgeLink(): void {
  if (isAcknowledgeLink()) sessionStorage.setItem(STORAGE_KEY, currentLink());
}

export function restoreAcknowledgeLink(): void {
  const link = sessionStorage.getItem(STORAGE_KEY);
  sessionStorage.removeItem(STORAGE_KEY);
  if (link !== null && location.pathname === '/') navigate(link, 'replace');
}
