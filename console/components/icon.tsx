import type { CapStatus, Severity } from '../../core/alerts/alert.ts';
import type { LINE_ICONS } from './line-icons.ts';

export type IconName =
  | Lowercase<Severity>
  | `${Lowercase<Severity>}-o`
  | keyof typeof LINE_ICONS
  | 'online'
  | 'late'
  | 'silent'
  | 'disabled'
  | 'check'
  | 'cross'
  | 'plus'
  | 'minus'
  | 'theme'
  | 'bell'
  | 'mail'
  | 'push'
  | 'hook'
  | 'clock'
  | 'battery'
  | 'map'
  | 'list'
  | 'device'
  | 'search'
  | 'copy'
  | 'wave'
  | 'next'
  | 'key'
  | 'stop'
  | 'globe'
  | 'loop';

/** A decorative icon, hidden from screen readers: the adjacent text must carry the meaning. */
export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class="icon" aria-hidden="true">
      <use href={`#i-${name}`} />
    </svg>
  );
}

/** Returns the severity's icon; exercises and tests use the outlined variant. */
export function severityIcon(severity: Severity, status: CapStatus = 'Actual'): IconName {
  const shape = severity.toLowerCase() as Lowercase<Severity>;
  return status === 'Actual' || shape === 'unknown' ? shape : `${shape}-o`;
}
