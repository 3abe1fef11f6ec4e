import type { Push } from '../seams.ts';
import { texts } from '../state/choices.ts';
import type { Readiness } from '../state/network.ts';
import { withPlace } from './place-picker.tsx';

const IS_ANDROID = navigator.userAgent.includes('Android');
/** Mozilla's push service passes no priority on to Android, so a sleeping phone can hold the push back. */
const IS_DELAYED = IS_ANDROID && navigator.userAgent.includes('Firefox');

export function PushControl({ push, readiness }: { readonly push: Push; readonly readiness: Readiness }) {
  const { push: t, failed, tooMany } = texts.value;
  const [state, failure] = [push.state.value, push.failure.value];
  if (state !== 'off' && state !== 'working' && state !== 'on') return <p class="notice calm">{t[state]}</p>;
  return (
    <div class="stack">
      {state === 'on' ? (
        <div class={readiness === 'on' && !IS_DELAYED ? 'notice good' : 'notice'}>
          <p role="status">
            <b>{t[readiness]}</b> {IS_ANDROID && t.popUp}
          </p>
          <button class="link" onClick={() => void push.sendTest()}>
            {t.test}
          </button>
          <button class="link" onClick={() => void push.unsubscribe()}>
            {t.unsubscribe}
          </button>
        </div>
      ) : (
        <button class="button primary" disabled={state === 'working'} onClick={withPlace(() => push.subscribe())}>
          {t.subscribe}
        </button>
      )}
      {failure && (
        <p class="notice" role="alert">
          {{ ...t, offline: failed, failed, 'too-many': tooMany }[failure]}
        </p>
      )}
      {IS_DELAYED && <p class="notice">{t.firefox}</p>}
      <small>{t.limits}</small>
    </div>
  );
}
