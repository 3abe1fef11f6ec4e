import type * as english from './en.ts';

export const signIn: typeof english.signIn = {
  title: 'Iniciar sesión',
  login: 'Usuario o correo electrónico',
  email: 'Correo electrónico',
  password: 'Contraseña',
  submit: 'Iniciar sesión',
  withProvider: (provider) => `Iniciar sesión con ${provider}`,
  publicPage: 'Avisos de sismo para la población',
  notificationsNote: 'Las notificaciones se envían aunque nadie haya iniciado sesión.',
  wrongCredentials: 'Usuario, correo o contraseña incorrectos.',
  tooMany: (seconds) => `Demasiados intentos. Vuelva a intentarlo en ${seconds} s.`,
  linkUsed:
    'Este enlace ya se usó o ha caducado. Para obtener otro, use «¿Olvidó su contraseña?» o ejecute «telltale accounts link» en el servidor.',
  reasonAcknowledge: 'Inicie sesión para reconocer la alerta',
  reasonConfirmEmail: 'Inicie sesión con su nombre de usuario para confirmar su correo.',
  signingIn: 'Iniciando sesión',
  back: 'Volver al inicio de sesión',

  forgot: '¿Olvidó su contraseña?',
  resetTitle: 'Restablecer contraseña',
  sendReset: 'Enviar enlace',
  resetSent: (email) =>
    `Si ${email} es la dirección confirmada de una cuenta, recibirá un enlace válido durante una hora. Se envía como máximo uno cada 10 minutos.`,
  cannotSend: 'Este servidor no puede enviar correos de restablecimiento.',
  noEmail: '¿No recibe el correo?',
  askAdmin: 'Pida un enlace a un administrador. Puede crearlo en la página Personas, o en el servidor con:',
  firstAdmin: 'Por defecto, el usuario de la primera cuenta es «admin».',

  codeTitle: 'Autenticación en dos pasos',
  codeHint:
    'De su aplicación de autenticación, o un código de recuperación. Si ha perdido ambos, consulte a un administrador.',
  codeWrong: 'Código incorrecto o ya usado. Espere al siguiente y compruebe la hora de su teléfono.',
  codeExpired: 'El inicio de sesión caducó. Vuelva a iniciar sesión o solicite otro enlace.',

  joinTitle: 'Cree su cuenta',
  invitationGrant: (role, zones) => `Rol: ${role}. Acceso: ${zones}.`,
  username: 'Nombre de usuario',
  usernameHint: 'Minúsculas, cifras y . _ -',
  usernameTaken: 'Este nombre de usuario ya existe. Elija otro.',
  emailHint: 'Opcional. Una vez confirmado, puede recibir alertas y enlaces de restablecimiento.',
  join: 'Crear cuenta',
  joinWithProvider: (provider) => `Continuar con ${provider}`,
  orPassword: 'o use una contraseña',

  ssoErrors: {
    unknown:
      'Ninguna cuenta está vinculada a esta identidad. Inicie sesión de otra forma y vincúlela en su perfil, o pida una invitación a un administrador.',
    'provider-away': 'No se puede contactar con el proveedor de identidad. Inténtelo más tarde.',
    'not-begun': 'El inicio de sesión único caducó o se inició en otro navegador. Inténtelo de nuevo.',
    'not-proved':
      'El inicio de sesión único falló o se canceló. Un administrador puede ver el motivo en el registro de la API.',
    'account-disabled': 'Su cuenta está desactivada. Consulte a un administrador.',
    'account-exists': 'Ya existe una cuenta con este nombre de usuario o correo.',
    'identity-in-use': 'Esta identidad ya está vinculada a otra cuenta.',
    'invitation-invalid': 'Esta invitación ya se usó, se revocó o ha caducado. Pida otra a un administrador.',
  },
};

export const profile: typeof english.profile = {
  title: 'Perfil',
  signInAgain:
    'Este cambio requiere un inicio de sesión reciente. Cierre la sesión, vuelva a entrar con el inicio de sesión único o con «¿Olvidó su contraseña?» y repítalo antes de 15 minutos.',

  noEmail: 'Sin dirección confirmada',
  noEmailHint: 'No puede recibir alertas ni enlaces de restablecimiento por correo.',
  emailHint: 'Se usa para alertas, enlaces de restablecimiento e inicio de sesión.',
  addEmail: 'Añadir dirección',
  changeEmail: 'Cambiar dirección',
  changeEmailHint: 'Una dirección nueva se aplica al confirmarla. Déjelo vacío para quitar su dirección.',
  pendingHint: 'Sin confirmar. Abra el enlace del correo de confirmación.',
  pendingNoChannel:
    'Sin confirmar: este servidor no puede enviar el correo de confirmación. Un administrador puede fijar la dirección en la página Personas.',
  resend: 'Reenviar enlace',
  confirmationSent: 'Busque el enlace de confirmación en su correo',
  confirmed: 'Correo electrónico confirmado',

  resetTitle: 'Elija una contraseña nueva',
  resetHint: (username) => `Para la cuenta ${username}. Se cerrarán sus demás sesiones.`,
  skipPasswordReset: 'Ahora no',

  sso: 'Inicio de sesión único',
  linked: 'Vinculado',
  notLinked: 'Sin vincular',
  linkedHint: (provider) => `Puede iniciar sesión con ${provider}.`,
  linkHint: (provider) => `Vincule su cuenta de ${provider} para iniciar sesión con ella.`,
  link: (provider) => `Vincular ${provider}`,
  unlink: (provider) => `Desvincular ${provider}`,
};
