import { useEffect, useState } from 'preact/hooks';
import { limitsApi } from '../../../contracts/api/endpoints/rules.ts';
import type { LimitInput } from '../../../contracts/api/limits.ts';
import type { CheckedLimit } from '../../../contracts/api/metric-alerting.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { language } from '../../i18n/texts.ts';

/** Wait until the user has stopped typing or dragging. */
const DEBOUNCE_MS = 250;

interface LimitCheck {
  /** Undefined until the limit as it is now has been checked. */
  readonly current: CheckedLimit | undefined;
  /** May be about an earlier draft. Showing it meanwhile keeps the controls from jumping. */
  readonly latest: CheckedLimit | undefined;
  readonly error: unknown;
}

/** Previews a limit for a device, again after every change. @param body undefined while the draft is invalid */
export function useLimitCheck(body: LimitInput | undefined, device: string | undefined): LimitCheck {
  const query = { language: language.value, preview: device };
  const key = body && JSON.stringify([body, query]);
  const [settledKey, setSettledKey] = useState(key);
  useEffect(() => {
    const timer = setTimeout(() => setSettledKey(key), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [key]);
  const isSettled = key !== undefined && key === settledKey;
  const checked = useResource(isSettled ? key : undefined, (signal) =>
    callApi(limitsApi.check, { query, body: body ?? {}, signal }),
  );
  return {
    current: isSettled ? checked.current() : undefined,
    latest: checked.data.value,
    error: isSettled ? checked.error.value : undefined,
  };
}
