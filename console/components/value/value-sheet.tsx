import type { ComponentChildren } from 'preact';
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { dismissPlainToast, Toasts } from '../../app/toast.tsx';
import { valueTexts } from '../../i18n/value.ts';
import { activeAlerts } from '../../live/active-alerts.ts';
import { Icon } from '../icon.tsx';
import './value.css';

interface ValueSheetProps {
  readonly title: string;
  readonly subtitle: ComponentChildren;
  /** Closes the sheet, because its subject no longer exists. */
  readonly isGone?: boolean;
  /** Must unmount the sheet. */
  readonly onClose: () => void;
  readonly children: (close: () => void) => ComponentChildren;
}

/** The modal side sheet of a value or a limit. */
export function ValueSheet({ title, subtitle, isGone = false, onClose, children }: ValueSheetProps) {
  const titleId = useId();
  const element = useRef<HTMLDialogElement>(null);
  const close = (): void => element.current?.close();
  useEffect(() => element.current?.showModal(), []);
  useLayoutEffect(dismissPlainToast, []);
  // The sheet would cover the warning of an earthquake.
  const mustClose = useHasNewEarthquake() || isGone;
  useEffect(() => {
    if (mustClose) close();
  }, [mustClose]);
  return (
    <dialog ref={element} class="value-panel" aria-labelledby={titleId} closedby="any" onClose={onClose}>
      <div class="value-head">
        <h2 id={titleId}>{title}</h2>
        {subtitle}
        <button type="button" class="btn bare square" aria-label={valueTexts.value.close} onClick={close}>
          <Icon name="cross" />
        </button>
      </div>
      {children(close)}
      {/* The page's own toast is inert behind a modal dialog, and corrections offer Undo there. */}
      <Toasts />
    </dialog>
  );
}

function useHasNewEarthquake(): boolean {
  const ids = activeAlerts.value
    .filter((alert) => alert.status === 'Actual' && isEarthquakeAlert(alert))
    .map(({ id }) => id);
  const [known] = useState(ids);
  return ids.some((id) => !known.includes(id));
}
