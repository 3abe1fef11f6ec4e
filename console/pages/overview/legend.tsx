import { Icon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';

const STATES = ['online', 'late', 'silent', 'disabled'] as const;

interface LegendProps {
  readonly hasVotes: boolean;
  readonly hasOrigin: boolean;
  readonly isExercise: boolean;
}

export function MapLegend({ hasVotes, hasOrigin, isExercise }: LegendProps) {
  const t = texts.value;
  return (
    <ul class={`over legend${isExercise ? ' is-exercise' : ''}`}>
      {hasVotes && (
        <li class="votes">
          <b>1</b> {t.earthquake.firstStations}
        </li>
      )}
      {hasVotes && (
        <li class="triggered">
          <Icon name="online" /> {t.earthquake.triggered}
        </li>
      )}
      {hasOrigin && (
        <li class="origin">
          <Icon name="cross" /> {t.earthquake.epicentre}
        </li>
      )}
      {STATES.map((state) => (
        <li key={state} class={state}>
          <Icon name={state} /> {t.state[state]}
        </li>
      ))}
    </ul>
  );
}
