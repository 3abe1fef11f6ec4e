import type { DeviceState } from '../../contracts/api/devices.ts';
import { texts } from '../i18n/texts.ts';
import { Icon } from './icon.tsx';

/** A device's state as an icon and a label. */
export function DeviceStateBadge({ state }: { readonly state: DeviceState }) {
  return (
    <span class={`state state-${state}`}>
      <Icon name={state} />
      {texts.value.state[state]}
    </span>
  );
}
