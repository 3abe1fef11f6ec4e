import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { Icon } from '../../components/icon.tsx';
import { overviewTexts } from '../../i18n/overview.ts';
import './setup.css';

interface ChecklistProps {
  readonly title: string;
  readonly done: number;
  readonly total: number;
  readonly onDismiss: () => void;
  readonly children: ComponentChildren;
}

export function Checklist({ title, done, total, onDismiss, children }: ChecklistProps) {
  const t = overviewTexts.value.setup;
  return (
    <section class="setup" aria-labelledby="setup">
      <header>
        <h2 id="setup">{title}</h2>
        <span>{t.progress(done, total)}</span>
        <button class="link" onClick={onDismiss}>
          {t.dismiss}
        </button>
      </header>
      {children}
    </section>
  );
}

interface StepProps {
  readonly state: string;
  readonly title: string;
  readonly href?: string;
  readonly hint?: string | undefined;
  /** Buttons below the hint. */
  readonly children?: ComponentChildren;
}

export function Step({ state, href, title, hint, children }: StepProps) {
  const heading = <h3>{href === undefined ? title : <a href={href}>{title}</a>}</h3>;
  return state === 'done' ? (
    <li class="row" data-state="done">
      <Icon name="check" />
      {heading}
      <span class="aside">{hint ?? overviewTexts.value.setup.done}</span>
    </li>
  ) : (
    <li class="row" data-state={state}>
      <Icon name={state === 'pending' ? 'clock' : 'silent'} />
      <div>
        {heading}
        <p>{hint}</p>
        {children}
      </div>
    </li>
  );
}

/** A choice that this browser remembers. */
export function storedFlag(key: string) {
  const flag = signal(localStorage.getItem(key) !== null);
  const set = (): void => {
    localStorage.setItem(key, 'true');
    flag.value = true;
  };
  return [flag, set] as const;
}
