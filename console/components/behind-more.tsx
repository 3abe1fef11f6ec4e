import type { ComponentChildren } from 'preact';
import { texts } from '../i18n/texts.ts';

interface BehindMoreProps {
  /** Shows the children directly, for an installation that has a use for them. */
  readonly unless: boolean;
  readonly label?: string;
  readonly children: ComponentChildren;
}

/** Folds away a feature that most installations do not need. */
export function BehindMore({ unless: isNeeded, label, children }: BehindMoreProps) {
  if (isNeeded) return <>{children}</>;
  return (
    <details class="disclosure">
      <summary>{label ?? texts.value.frame.moreOptions}</summary>
      {children}
    </details>
  );
}
