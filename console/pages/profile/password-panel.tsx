import { useState } from 'preact/hooks';
import { currentUser } from '../../api/session.ts';
import { describeError } from '../../app/toast.tsx';
import { Icon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';
import { NewPasswordField, ReauthenticationField, savePassword } from './credential-fields.tsx';

/** @param isOpen whether the form is shown initially */
export function PasswordPanel({ isOpen = false }: { readonly isOpen?: boolean }) {
  const t = texts.value.people;
  const [isEditing, setEditing] = useState(isOpen);
  const [problem, setProblem] = useState<string | undefined>(undefined);
  const hasPassword = currentUser.value?.has_password === true;
  const send = async (given: FormData): Promise<void> => {
    try {
      await savePassword(given);
    } catch (error) {
      setProblem(describeError(error));
      return;
    }
    setProblem(undefined);
    setEditing(false);
  };
  return (
    <section class="panel" aria-labelledby="password">
      <header>
        <h2 id="password">{t.passwordTitle}</h2>
      </header>
      {isEditing ? (
        <form
          class="form"
          onSubmit={(event) => {
            event.preventDefault();
            void send(new FormData(event.currentTarget));
          }}
        >
          {problem !== undefined && <p role="alert">{problem}</p>}
          <ReauthenticationField />
          <NewPasswordField label={t.passwordNew} />
          <div class="do">
            <button type="button" class="btn" onClick={() => setEditing(false)}>
              {texts.value.frame.cancel}
            </button>
            <button class="btn main">{hasPassword ? t.passwordChange : t.passwordChoose}</button>
          </div>
        </form>
      ) : (
        <div class="row">
          <Icon name={hasPassword ? 'check' : 'late'} />
          <div>
            <h3>{hasPassword ? t.passwordOn : t.passwordOff}</h3>
            <p>{hasPassword ? t.passwordOnHint : t.passwordOffHint}</p>
          </div>
          <button class="link act" onClick={() => setEditing(true)}>
            {hasPassword ? t.passwordChange : t.passwordChoose}
          </button>
        </div>
      )}
    </section>
  );
}
