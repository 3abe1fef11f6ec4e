import type { ComponentChildren } from 'preact';

interface FiguresProps {
  readonly class?: string;
  readonly children: ComponentChildren;
}

/** A row of headline numbers at the top of a panel. */
export function Figures({ class: className = '', children }: FiguresProps) {
  return <dl class={`key-figures ${className}`}>{children}</dl>;
}

interface FigureProps {
  readonly label: string;
  readonly value: string;
  readonly note?: ComponentChildren;
  /** Colours the value; see `styles/levels.css`. */
  readonly level?: string | undefined;
}

export function Figure({ label, value, note, level }: FigureProps) {
  return (
    <div>
      <dt>{label}</dt>
      <dd data-level={level}>
        {value} <small>{note}</small>
      </dd>
    </div>
  );
}
