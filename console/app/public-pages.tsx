import type { JSX } from 'preact';
import { lazy } from './lazy.tsx';
import { currentUrl } from './router.ts';

const PublicPage = lazy(async () => (await import('../pages/public/public-page.tsx')).PublicPage);
const EmbedPage = lazy(async () => (await import('../pages/public/embed-page.tsx')).EmbedPage);
const Confirm = lazy(async () => (await import('../pages/public/subscription-pages.tsx')).ConfirmSubscriptionPage);
const Unsubscribe = lazy(async () => (await import('../pages/public/subscription-pages.tsx')).UnsubscribePage);
const DrillResponse = lazy(async () => (await import('../pages/public/drill-response-page.tsx')).DrillResponsePage);

/** Returns the page for the current URL if it needs no sign-in, otherwise undefined. */
export function findPublicPage(): JSX.Element | undefined {
  const { pathname, hash } = currentUrl.value;
  const [, section = '', token = ''] = pathname.split('/');
  if (section === 'drills' && hash.startsWith('#got=')) return <DrillResponse />;
  if (section === 'leave') return <Unsubscribe token={token} />;
  if (section === 'embed') return <EmbedPage />;
  if (section !== 'public') return undefined;
  return hash.startsWith('#confirm=') ? <Confirm token={hash.slice('#confirm='.length)} /> : <PublicPage />;
}
