import { useState } from 'preact/hooks';
import { z } from 'zod';
import { confirmedSchema } from '../../../contracts/api/public.ts';
import { WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { ApiError } from '../../api/api-error.ts';
import { request } from '../../api/request.ts';
import { explain } from '../../app/toast.tsx';
import { texts } from '../../i18n/texts.ts';
import './open.css';

interface StepProps {
  readonly title: string;
  readonly text: string;
  readonly button: string;
  /** Answers what is said then. */
  readonly act: () => Promise<string>;
}

/** Where a link of a mail leads: only the button does something, because mail scanners follow links. */
function Step({ title, text, button, act }: StepProps) {
  const t = texts.value.open;
  const [said, setSaid] = useState<string>();
  const press = async (): Promise<void> => {
    try {
      setSaid(await act());
    } catch (error) {
      setSaid(error instanceof ApiError && error.status === 404 ? t.expired : explain(error));
    }
  };
  return (
    <main id="main" class="open-page" tabIndex={-1}>
      <div>
        <h1>{title}</h1>
        <p role="status">{said ?? text}</p>
        {said === undefined && (
          <button class="btn main" onClick={() => void press()}>
            {button}
          </button>
        )}
      </div>
    </main>
  );
}

export function ConfirmPage({ token }: { readonly token: string }) {
  const t = texts.value.open;
  const path = '/v1/public/subscriptions/confirmation';
  const act = async (): Promise<string> => {
    const { data } = await request(confirmedSchema, path, { method: 'POST', body: { token } });
    const { place, radius_km: radiusKm, min_intensity: minimum } = data;
    if (minimum === undefined) return t.confirmed(place, radiusKm);
    const { levels, other } = texts.value.routes.minIntensity;
    return t.confirmedMinimum(place, levels[minimum - WARNING_INTENSITY] ?? other(minimum));
  };
  return <Step title={t.tellMe} text={t.confirmHint} button={t.subscribe} act={act} />;
}

export function LeavePage({ token }: { readonly token: string }) {
  const t = texts.value.open;
  const [hasLeft, setLeft] = useState(false);
  const path = `/leave/${encodeURIComponent(token)}`;
  // Of somebody with an account, who may want them again.
  const isOfRoute = token.includes('~');
  const leave = async (): Promise<string> => {
    await request(z.unknown(), path, { method: 'POST' });
    setLeft(isOfRoute);
    return isOfRoute ? t.leftRoute : t.left;
  };
  const comeBack = async (): Promise<string> => {
    await request(z.unknown(), path, { method: 'DELETE' });
    return t.back;
  };
  return hasLeft ? (
    <Step key="back" title={t.stop} text={t.leftRoute} button={t.again} act={comeBack} />
  ) : (
    <Step key="leave" title={t.stop} text={isOfRoute ? t.stopRoute : t.stopHint} button={t.stop} act={leave} />
  );
}
