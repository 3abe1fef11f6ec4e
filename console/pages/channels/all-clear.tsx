import type { Route } from '../../../contracts/operations/routes.ts';
import { texts } from '../../i18n/texts.ts';

interface Props {
  readonly route: Route;
  readonly disabled: boolean;
  readonly change: (route: Route) => void;
}

export function AllClearCheckbox({ route, disabled, change }: Props) {
  return (
    <label class="all-clear">
      <input
        type="checkbox"
        name="all_clear"
        checked={route.all_clear === true}
        disabled={disabled}
        onChange={(event) => change({ ...route, all_clear: event.currentTarget.checked })}
      />{' '}
      {texts.value.routes.allClear}
    </label>
  );
}
