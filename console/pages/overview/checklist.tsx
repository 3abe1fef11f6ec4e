import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Icon } from '../../components/icon.tsx';
import { setupTexts } from '../../i18n/setup.ts';
import { overview } from '../../live/overview.ts';
import './setup.css';

interface ChecklistProps {
  readonly title: string;
  readonly done: number;
  readonly total: number;
  readonly onDismiss: () => void;
  readonly children: ComponentChildren;
}

/** Takes one line while there are sensors to look at, until the user expands it. */
export function Checklist({ title, done, total, onDismiss, children }: ChecklistProps) {
  const t = setupTexts.value;
  const [isExpanded, setExpanded] = useState(false);
  const isCollapsible = (overview.value?.sensors ?? 0) > 0;
  const isCollapsed = isCollapsible && !isExpanded;
  return (
    <section class="panel setup" aria-labelledby="setup" data-collapsed={String(isCollapsed)}>
      <h2 id="setup">{title}</h2>
      <span class="progress">{t.progress(done, total)}</span>
      <ol>{children}</ol>
      <div class="controls">
        {!isCollapsed && <a href="/settings/setup">{t.change}</a>}
        {isCollapsible && (
          <button class="link" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
            {isExpanded ? t.nextStep : t.allSteps}
          </button>
        )}
        <button class="link dismiss" onClick={onDismiss}>
          {t.dismiss}
        </button>
      </div>
    </section>
  );
}

interface StepProps {
  readonly state: string;
  readonly title: ComponentChildren;
  readonly href?: string | undefined;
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
      <span class="aside">{hint ?? setupTexts.value.done}</span>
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
  const clear = (): void => {
    localStorage.removeItem(key);
    flag.value = false;
  };
  return { flag, set, clear };
}

export const generalDismissal = storedFlag('telltale-setup-dismissed');
export const townDismissal = storedFlag('telltale-town-dismissed');

export function restoreChecklists(): void {
  generalDismissal.clear();
  townDismissal.clear();
}
