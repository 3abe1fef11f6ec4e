import { useEffect, useState } from 'preact/hooks';
import type { z } from 'zod';
import type { acknowledgedDrillSchema } from '../../../contracts/api/drills.ts';
import { drillsApi } from '../../../contracts/api/endpoints/drills.ts';
import { ApiError } from '../../api/api-error.ts';
import { request } from '../../api/request.ts';
import { currentUrl } from '../../app/router.ts';
import { describeError } from '../../app/toast.tsx';
import { roundDuration } from '../../format/times.ts';
import { texts } from '../../i18n/texts.ts';
import './link-page.css';

/**
 * Landing page of the link in a drill notification. Only the button records a response, because email scanners follow
 * links.
 */
export function DrillResponsePage() {
  const t = texts.value;
  const receipt = currentUrl.value.hash.slice('#got='.length);
  const [answer, setAnswer] = useState<z.output<typeof acknowledgedDrillSchema>>();
  const [failure, setFailure] = useState<string>();
  useEffect(() => {
    document.title = t.drillResponse.title;
  }, [t]);
  const respond = async (): Promise<void> => {
    try {
      setAnswer((await request(drillsApi.confirmReceipt, { body: { receipt } })).data);
    } catch (error) {
      const status = error instanceof ApiError ? error.status : undefined;
      setFailure(
        status === 404 ? t.drillResponse.invalidLink : status === 409 ? t.drillResponse.over : describeError(error),
      );
    }
  };
  return (
    <main id="main" class="link-page is-exercise" tabIndex={-1}>
      <div class="band band-exercise">{t.drillResponse.title}</div>
      {answer !== undefined ? (
        <div role="status">
          <h1>{t.drillResponse.thanks(answer.person)}</h1>
          <p>{t.drillResponse.after(t.span(roundDuration(answer.after_s)))}</p>
        </div>
      ) : (
        <div>
          <h1>{t.drills.exercise}</h1>
          <p role="status">{failure ?? t.drillResponse.text}</p>
          {failure === undefined && (
            <button class="btn main" onClick={() => void respond()}>
              {t.drillResponse.button}
            </button>
          )}
        </div>
      )}
    </main>
  );
}
