import type { JSX } from 'preact';
import { lazy } from './lazy.tsx';
import { address } from './router.ts';

const PublicPage = lazy(async () => (await import('../pages/public/public-page.tsx')).PublicPage);
const EmbedPage = lazy(async () => (await import('../pages/public/embed-page.tsx')).EmbedPage);
const ConfirmPage = lazy(async () => (await import('../pages/public/subscription-pages.tsx')).ConfirmSubscriptionPage);
const LeavePage = lazy(async () => (await import('../pages/public/subscription-pages.tsx')).UnsubscribePage);
const GotItPage = lazy(async () => (await import('../pages/public/drill-response-page.tsx')).DrillResponsePage);

/** What anybody may see, signed in or not; undefined where one has to be. */
export function openPage(): JSX.Element | undefined {
  const { pathname, hash } = address.value;
  const [, section = '', token = ''] = pathname.split('/');
  if (section === 'drills' && hash.startsWith('#got=')) return <GotItPage />;
  if (section === 'leave') return <LeavePage token={token} />;
  if (section === 'embed') return <EmbedPage />;
  if (section !== 'public') return undefined;
  return hash.startsWith('#confirm=') ? <ConfirmPage token={hash.slice('#confirm='.length)} /> : <PublicPage />;
}
