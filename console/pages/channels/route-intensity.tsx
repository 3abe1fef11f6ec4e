import type { Route } from '../../../contracts/operations/routes.ts';
import { MinIntensitySelect } from '../../components/min-intensity.tsx';
import { texts } from '../../i18n/texts.ts';

interface Props {
  readonly route: Route;
  readonly disabled: boolean;
  readonly change: (route: Route) => void;
}

/** A route's minimum intensity; shown only if the route can match earthquakes. */
export function RouteIntensity({ route, disabled, change }: Props) {
  if (route.kinds?.includes('quorum') === false) return null;
  const { min_intensity: value, ...rest } = route;
  return (
    <label class="min-intensity">
      {texts.value.routes.minIntensity.ofRoute}{' '}
      <MinIntensitySelect
        value={value}
        isOptional
        disabled={disabled}
        change={(chosen) => change(chosen === undefined ? rest : { ...rest, min_intensity: chosen })}
      />
    </label>
  );
}
