/** Strings for sign-in, password reset and accepting an invitation. */
export const signIn = {
  title: 'Sign in',
  login: 'Username or email',
  email: 'Email address',
  password: 'Password',
  submit: 'Sign in',
  withProvider: (provider: string) => `Sign in with ${provider}`,
  publicPage: 'Earthquake warnings for residents',
  notificationsNote: 'Notifications are sent even when no one is signed in.',
  wrongCredentials: 'Wrong username, email or password.',
  tooMany: (seconds: number) => `Too many attempts. Try again in ${seconds} s.`,
  linkUsed:
    'This link has been used or has expired. For a new one, use “Forgot password?”, or run “telltale accounts link” on the server.',
  reasonAcknowledge: 'Sign in to acknowledge the alert',
  reasonConfirmEmail: 'Sign in with your username to confirm your email address.',
  signingIn: 'Signing in',
  back: 'Back to sign-in',

  forgot: 'Forgot password?',
  resetTitle: 'Reset password',
  sendReset: 'Send reset link',
  resetSent: (email: string) =>
    `If ${email} is the confirmed address of an account, it will receive a link that is valid for an hour. At most one is sent every 10 minutes.`,
  cannotSend: 'This server cannot send password reset emails.',
  noEmail: 'No email?',
  askAdmin: 'Ask an admin for a reset link. Admins create one in Settings, People, or on the server with:',
  firstAdmin: 'By default, the first account’s username is “admin”.',

  codeTitle: 'Two-factor authentication',
  codeHint: 'From your authenticator app, or a recovery code. If you have lost both, ask an admin.',
  codeWrong: 'Wrong or already used code. Wait for the next one, and check the clock of your phone.',
  codeExpired: 'Sign-in timed out. Sign in again, or request a new link.',

  joinTitle: 'Create your account',
  invitationGrant: (role: string, zones: string) => `Role: ${role}. Access: ${zones}.`,
  username: 'Username',
  usernameHint: 'Lowercase letters, digits and . _ -',
  usernameTaken: 'This username is taken. Choose another one.',
  emailHint: 'Optional. Once confirmed, it can receive alerts and password reset links.',
  join: 'Create account',
  joinWithProvider: (provider: string) => `Continue with ${provider}`,
  orPassword: 'or use a password',

  ssoErrors: {
    unknown:
      'No account is linked to this identity. Sign in another way and link it in your profile, or ask an admin for an invitation.',
    'provider-away': 'The identity provider cannot be reached. Try again later.',
    'not-begun': 'Single sign-on timed out or was started in another browser. Try again.',
    'not-proved': 'Single sign-on failed or was cancelled. An admin can find the reason in the API log.',
    'account-disabled': 'Your account is disabled. Ask an admin.',
    'account-exists': 'An account with this username or email address already exists.',
    'identity-in-use': 'This identity is already linked to another account.',
    'invitation-invalid': 'This invitation was used, revoked or has expired. Ask an admin for a new one.',
  },
};

/** Strings for the signed-in user's profile page. */
export const profile = {
  title: 'Profile',
  signInAgain:
    'This change needs a recent sign-in. Sign out, sign in again with single sign-on or “Forgot password?”, and repeat it within 15 minutes.',

  noEmail: 'No confirmed address',
  noEmailHint: 'You cannot receive alerts or password reset links by email.',
  emailHint: 'Used for alerts, password reset links and signing in.',
  addEmail: 'Add address',
  changeEmail: 'Change address',
  changeEmailHint: 'A new address takes effect once it is confirmed. Leave empty to remove your address.',
  pendingHint: 'Not confirmed yet. Open the link in the confirmation email.',
  pendingNoChannel:
    'Not confirmed: this server cannot send the confirmation email. An admin can set the address in Settings, People.',
  resend: 'Resend link',
  confirmationSent: 'Check your inbox for the confirmation link',
  confirmed: 'Email address confirmed',

  resetTitle: 'Choose a new password',
  resetHint: (username: string) => `For the account ${username}. Its other sessions will be signed out.`,
  skipPasswordReset: 'Not now',

  sso: 'Single sign-on',
  linked: 'Linked',
  notLinked: 'Not linked',
  linkedHint: (provider: string) => `You can sign in with ${provider}.`,
  linkHint: (provider: string) => `Link your ${provider} account to sign in with it.`,
  link: (provider: string) => `Link ${provider}`,
  unlink: (provider: string) => `Unlink ${provider}`,
};
