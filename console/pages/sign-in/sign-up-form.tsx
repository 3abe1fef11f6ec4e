import { useEffect, useState } from 'preact/hooks';
import { sessionsApi } from '../../../contracts/api/endpoints/sessions.ts';
import type { InvitationPreview } from '../../../contracts/api/sessions.ts';
import { ApiError } from '../../api/api-error.ts';
import { request } from '../../api/request.ts';
import { signUp } from '../../api/session.ts';
import { showToast } from '../../app/toast.tsx';
import { TextField } from '../../components/form.tsx';
import { getFormText } from '../../format/form-data.ts';
import { texts } from '../../i18n/texts.ts';
import { NewPasswordField } from '../profile/credential-fields.tsx';
import { AuthForm, AuthError } from './auth-form.tsx';
import { describeAuthError } from './auth-errors.ts';

const USERNAME_PATTERN = '[a-z0-9][a-z0-9._\\-]{0,31}';

interface SignUpFormProps {
  /** Invitation code; undefined for open sign-up. */
  readonly code: string | undefined;
  readonly provider: string | undefined;
  readonly canSend: boolean;
}

export function SignUpForm({ code, provider, canSend }: SignUpFormProps) {
  const { signIn: t, people, profile } = texts.value;
  const [ssoProblem, setSsoProblem] = useState<string>();
  const invitation = useInvitation(code);
  const messages = { unauthorized: t.ssoErrors['invitation-invalid'], 'account-exists': t.usernameTaken };
  const registrationOf = (data: FormData) => ({
    code,
    handle: getFormText(data, 'handle'),
    name: getFormText(data, 'name'),
  });
  const submit = async (data: FormData): Promise<void> => {
    const email = getFormText(data, 'email').trim() || undefined;
    await signUp({ ...registrationOf(data), email, password: getFormText(data, 'password') });
    if (email !== undefined) showToast(canSend ? profile.confirmationSent : profile.pendingNoChannel);
  };
  const joinWithSso = async (form: HTMLFormElement | null): Promise<void> => {
    if (form === null) return;
    const required = form.querySelectorAll<HTMLInputElement>('[name=name], [name=handle]');
    if (![...required].every((input) => input.reportValidity())) return;
    try {
      const body = registrationOf(new FormData(form));
      location.assign((await request(sessionsApi.signUpWithSso, { body })).data.url);
    } catch (error) {
      setSsoProblem(describeAuthError(error, messages));
    }
  };
  if (invitation === 'loading') return null;
  if (invitation === 'invalid')
    return <AuthForm title={t.joinTitle} action={undefined} submit={submit} problem={messages.unauthorized} />;
  return (
    <AuthForm title={t.joinTitle} action={t.join} submit={submit} messages={messages}>
      {invitation !== 'unknown' && <InvitationGrant preview={invitation} />}
      <TextField label={people.name} name="name" autocomplete="name" maxLength={100} required />
      <TextField
        label={t.username}
        hint={t.usernameHint}
        name="handle"
        autocomplete="username"
        autocapitalize="none"
        pattern={USERNAME_PATTERN}
        required
      />
      {provider !== undefined && (
        <>
          <AuthError text={ssoProblem} />
          <button type="button" class="btn" onClick={(event) => void joinWithSso(event.currentTarget.form)}>
            {t.joinWithProvider(provider)}
          </button>
          <p class="or">{t.orPassword}</p>
        </>
      )}
      <TextField label={t.email} hint={t.emailHint} name="email" inputMode="email" autocomplete="email" />
      <NewPasswordField label={t.password} />
    </AuthForm>
  );
}

/** What the invitation grants. `unknown` if there is none or the check failed, in which case submitting the form decides. */
function useInvitation(code: string | undefined): InvitationPreview | 'loading' | 'invalid' | 'unknown' {
  const [checked, setChecked] = useState<{ code: string; result: InvitationPreview | 'invalid' | 'unknown' }>();
  useEffect(() => {
    if (code === undefined) return;
    request(sessionsApi.previewInvitation, { body: { code } }).then(
      ({ data }) => setChecked({ code, result: data }),
      (error: unknown) => {
        // A link that was cut off or mangled fails validation.
        const isInvalid = error instanceof ApiError && (error.status === 401 || error.status === 422);
        setChecked({ code, result: isInvalid ? 'invalid' : 'unknown' });
      },
    );
  }, [code]);
  if (code === undefined) return 'unknown';
  return checked?.code === code ? checked.result : 'loading';
}

function InvitationGrant({ preview }: { readonly preview: InvitationPreview }) {
  const { signIn: t, people } = texts.value;
  const zones = preview.zones?.map(({ name }) => name).join(', ') ?? people.allZones;
  return <p>{t.invitationGrant(people.role[preview.role], zones || people.noZones)}</p>;
}
