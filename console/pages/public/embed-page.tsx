import { texts } from '../../i18n/texts.ts';
import { PublicStatusLine } from './status-line.tsx';
import { usePublicStatus } from './use-public-page.ts';
import './public.css';

/** One status line for other sites to embed. */
export function EmbedPage() {
  const { status } = usePublicStatus();
  return (
    <main id="main" class="embedded">
      <h1 class="sr">{texts.value.publicPage.title}</h1>
      <div role="status">
        <PublicStatusLine status={status} />
      </div>
    </main>
  );
}
