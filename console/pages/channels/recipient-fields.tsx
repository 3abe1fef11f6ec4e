import type { RouteRecipients } from '../../../contracts/operations/routes.ts';
import { ROLES } from '../../../core/roles.ts';
import { Picker, type PickerFieldProps } from '../../components/picker.tsx';
import { routeFormTexts } from '../../i18n/route-form.ts';
import { texts } from '../../i18n/texts.ts';
import { isEmailAddress, parseAddressList } from './address-list.ts';
import { channelLookOf } from './channel-look.ts';
import type { RouteEditorChoices } from './route-editor-choices.ts';
import { findAccountByEmail } from './route-recipients.ts';

/** A username cannot contain a colon. */
const roleValue = (role: string): string => `role:${role}`;

interface AudienceProps {
  readonly to: RouteRecipients;
  readonly people: RouteEditorChoices['people'];
  readonly change: (to: RouteRecipients) => void;
}

/** Chooses roles and accounts, and takes the email addresses of people who have no account yet. */
export function AudiencePicker({ to, people: accounts, change }: AudienceProps) {
  const t = routeFormTexts.value;
  const addresses = to.people.filter(isEmailAddress);
  const setRecipients = (values: readonly string[]): void => {
    const roles = ROLES.filter((role) => values.includes(roleValue(role)));
    const people = values
      .filter((value) => !roles.some((role) => roleValue(role) === value))
      .flatMap((value) => (parseAddressList(value).length > 0 ? parseAddressList(value) : [value]))
      .map((value) => findAccountByEmail(accounts, value)?.handle ?? value);
    change({ people: [...new Set(people)], roles });
  };
  return (
    <Picker
      label={t.recipients}
      placeholder={t.recipientsPlaceholder}
      hint={addresses.length === 0 ? t.recipientsHint : t.newAccounts(addresses.join(', '))}
      values={[...to.roles.map(roleValue), ...to.people]}
      options={[
        ...ROLES.map((role) => ({ value: roleValue(role), label: texts.value.routes.roles[role] })),
        ...accounts.map(({ handle, name, email }) => ({
          value: handle,
          label: name || handle,
          detail: email ?? undefined,
        })),
      ]}
      unchosenText={t.notARecipient}
      acceptsText={(text) => parseAddressList(text).length > 0}
      onChange={setRecipients}
    />
  );
}

const MAX_CHANNELS = 10;

export function ChannelPicker({ channels, ...props }: PickerFieldProps & Pick<RouteEditorChoices, 'channels'>) {
  const options = channels.map((channel) => ({
    value: channel.id,
    label: channel.name,
    detail: channelLookOf(channel).name,
  }));
  return <Picker {...props} options={options} max={MAX_CHANNELS} />;
}
