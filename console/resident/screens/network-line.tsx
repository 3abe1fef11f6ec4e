import { place, texts } from '../state/choices.ts';
import { countSensors } from '../state/coverage.ts';
import type { Status } from '../state/watch-status.ts';

export function NetworkLine({ status: { network, page, ageMs } }: { readonly status: Status }) {
  const t = texts.value;
  const state = network.value;
  const [title, hint] = t.network[state];
  const sensors = page.value === undefined ? null : countSensors(page.value, place.value);
  return (
    <p class={`network ${state === 'working' || state === 'loading' || state === 'demo' ? state : 'notice'}`}>
      <span role="status">
        <b>{state === 'loading' ? title : `${title}.`}</b> {hint}
      </span>
      {state === 'working' && t.checked(sensors, Math.round(ageMs.value / 1000))}
    </p>
  );
}
