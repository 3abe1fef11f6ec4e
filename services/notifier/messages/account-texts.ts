import type { Language } from './texts.ts';

const en = {
  invitation: (username: string) => ({
    title: 'You are invited to Telltale',
    text: `Your username is ${username}. Open the link to sign in and choose a password. It works once, within three days.`,
    action: 'Sign in',
  }),
  recovery: (username: string) => ({
    title: 'Reset your Telltale password',
    text: `Open the link to choose a new password for the account ${username}. It works once, within an hour. If you did not request this, ignore this email: your password has not changed.`,
    action: 'Reset password',
  }),
  newCountry: (country: string) => ({
    title: `Your account was used from ${country}`,
    text: 'If this was you, no action is needed. If not, open the link and choose a new password, which ends all other sessions. The link works once, within an hour.',
    action: 'Reset password',
  }),
  confirmEmail: (username: string) => ({
    title: 'Confirm your email address',
    text: `This address was entered for the Telltale account ${username}. To receive alerts and password reset links here, open the link within three days and sign in to that account. If the account is not yours, ignore this email.`,
    action: 'Confirm address',
  }),
  emailChange: (username: string) => ({
    title: 'Email address change requested',
    text: `Somebody asked to change the email address of your Telltale account ${username}. If this was not you, reset your password and contact an admin now.`,
  }),
};

const es: typeof en = {
  invitation: (username) => ({
    title: 'Te invitan a Telltale',
    text: `Su nombre de usuario es ${username}. Abra el enlace para iniciar sesión y elegir una contraseña. Funciona una vez, durante tres días.`,
    action: 'Iniciar sesión',
  }),
  recovery: (username) => ({
    title: 'Restablezca su contraseña de Telltale',
    text: `Abra el enlace para elegir una contraseña nueva para la cuenta ${username}. Funciona una vez, durante una hora. Si no lo ha solicitado, ignore este correo: su contraseña no ha cambiado.`,
    action: 'Restablecer contraseña',
  }),
  newCountry: (country) => ({
    title: `Su cuenta se ha usado desde ${country}`,
    text: 'Si ha sido usted, no tiene que hacer nada. Si no, abra el enlace y elija una contraseña nueva; se cerrarán las demás sesiones. El enlace funciona una vez, durante una hora.',
    action: 'Restablecer contraseña',
  }),
  confirmEmail: (username) => ({
    title: 'Confirme su correo electrónico',
    text: `Se ha indicado esta dirección para la cuenta ${username} de Telltale. Para recibir aquí alertas y enlaces de restablecimiento, abra el enlace en los próximos tres días e inicie sesión con esa cuenta. Si la cuenta no es suya, ignore este correo.`,
    action: 'Confirmar dirección',
  }),
  emailChange: (username) => ({
    title: 'Solicitud de cambio de correo electrónico',
    text: `Alguien ha solicitado cambiar el correo de su cuenta ${username} de Telltale. Si no ha sido usted, restablezca su contraseña y avise ahora a un administrador.`,
  }),
};

export const ACCOUNT_EMAIL_TEXTS: Readonly<Record<Language, typeof en>> = { en, es };
