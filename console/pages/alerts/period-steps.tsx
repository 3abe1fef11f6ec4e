import { serverNowMs } from '../../api/clock.ts';
import { showPeriod, type ChosenPeriod } from '../../components/period-control.tsx';
import { timelineTexts } from '../../i18n/timeline.ts';

/** Moves the period by its own length, but not beyond the present. */
export function PeriodSteps({ period }: { readonly period: ChosenPeriod }) {
  const t = timelineTexts.value;
  const move = (direction: number): void => {
    const { fromMs, toMs } = period.resolve();
    const lengthMs = toMs - fromMs;
    const endMs = Math.min(toMs + direction * lengthMs, serverNowMs());
    showPeriod({ fromMs: endMs - lengthMs, toMs: endMs });
  };
  return (
    <span class="period-steps">
      <button class="btn bare" onClick={() => move(-1)}>
        {t.earlier}
      </button>
      {!period.endsNow && (
        <button class="btn bare" onClick={() => move(1)}>
          {t.later}
        </button>
      )}
    </span>
  );
}
