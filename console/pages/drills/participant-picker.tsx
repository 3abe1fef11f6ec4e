import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import type { NewDrill } from '../../../contracts/operations/drills.ts';
import { ROLES } from '../../../core/roles.ts';
import { hasRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { Picker, type PickerFieldProps } from '../../components/picker.tsx';
import { texts } from '../../i18n/texts.ts';

/** A username cannot contain a colon. */
const ROLE_PREFIX = 'role:';

/** Converts the picker's values. No value means all operators. */
export function toRecipients(values: readonly string[]): NewDrill['to'] {
  return {
    people: values.filter((value) => !value.startsWith(ROLE_PREFIX)),
    roles: values.length === 0 ? ['operator'] : ROLES.filter((role) => values.includes(ROLE_PREFIX + role)),
  };
}

/** Admins choose from the accounts. Operators may not list them, and type usernames instead. */
export function ParticipantPicker(props: Pick<PickerFieldProps, 'values' | 'onChange'>) {
  const { drills: t, routes } = texts.value;
  const isAdmin = hasRole('admin');
  const accounts = useApi(accountsApi.list, { query: { limit: 2000 }, enabled: isAdmin }).data.value?.items;
  return (
    <Picker
      {...props}
      label={t.people}
      hint={t.peopleHint}
      options={[
        ...ROLES.map((role) => ({ value: ROLE_PREFIX + role, label: routes.roles[role] })),
        ...(accounts ?? [])
          .filter(({ disabled }) => !disabled)
          .map(({ handle, name, email }) => ({ value: handle, label: name || handle, detail: email ?? undefined })),
      ]}
      acceptsText={accounts === undefined ? (text) => /^[^\s,:@]+$/.test(text) : undefined}
    />
  );
}
