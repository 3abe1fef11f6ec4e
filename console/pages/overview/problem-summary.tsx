import { Icon } from '../../components/icon.tsx';
import { healthTexts } from '../../i18n/health.ts';
import { capitalise, health } from '../../live/health.ts';

/** Names the worst problem above the alert cards, which push the list of problems off the screen. */
export function ProblemSummary() {
  const [worst, ...others] = health.value?.findings.filter(({ level }) => level === 'problem') ?? [];
  if (worst === undefined) return null;
  return (
    <button class="problem-summary" onClick={showProblems}>
      <Icon name="severe" />
      <span>
        <b>{capitalise(worst.title, worst.device_names)}</b>
        {others.length > 0 && healthTexts.value.andMore(others.length)}
      </span>
    </button>
  );
}

function showProblems(): void {
  document.querySelector<HTMLElement>('.finding[data-level=problem]')?.focus();
}
