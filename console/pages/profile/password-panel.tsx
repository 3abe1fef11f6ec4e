import { useState } from 'preact/hooks';
import { currentUser } from '../../api/session.ts';
import { Form, FormActions } from '../../components/form.tsx';
import { Panel, ListRow } from '../../components/layout.tsx';
import { useAction } from '../../components/use-action.ts';
import { texts } from '../../i18n/texts.ts';
import { NewPasswordField, ReauthenticationField, savePassword } from './credential-fields.tsx';

/** @param isOpen whether the form is shown initially */
export function PasswordPanel({ isOpen = false }: { readonly isOpen?: boolean }) {
  const t = texts.value.people;
  const [isEditing, setEditing] = useState(isOpen);
  const { run, error } = useAction();
  const hasPassword = currentUser.value?.has_password === true;
  const send = async (form: FormData): Promise<void> => {
    if (await run(() => savePassword(form))) setEditing(false);
  };
  return (
    <Panel id="password" title={t.passwordTitle}>
      {isEditing ? (
        <Form class="form" onSubmit={send}>
          {error !== undefined && <p role="alert">{error}</p>}
          <ReauthenticationField />
          <NewPasswordField label={t.passwordNew} />
          <FormActions
            submitLabel={hasPassword ? t.passwordChange : t.passwordChoose}
            onCancel={() => setEditing(false)}
          />
        </Form>
      ) : (
        <ListRow
          as="div"
          icon={hasPassword ? 'check' : 'late'}
          title={hasPassword ? t.passwordOn : t.passwordOff}
          description={hasPassword ? t.passwordOnHint : t.passwordOffHint}
        >
          <button class="link act" onClick={() => setEditing(true)}>
            {hasPassword ? t.passwordChange : t.passwordChoose}
          </button>
        </ListRow>
      )}
    </Panel>
  );
}
