import type { DeviceState } from '../../contracts/api/devices.ts';
import { texts } from '../i18n/texts.ts';
import { Icon } from './icon.tsx';

/** The dot is as full as what is heard of it. */
export function State({ state }: { readonly state: DeviceState }) {
  return (
    <span class={`state state-${state}`}>
      <Icon name={state} />
      {texts.value.state[state]}
    </span>
  );
}
