/** The labels of the checkboxes that turn on a channel's optional features. */
export const FOLLOWS_MAINTENANCE = {
  en: 'After maintenance, send the earlier acknowledgement and the all-clear',
  es: 'Tras un mantenimiento, enviar el reconocimiento anterior y el fin de la alerta',
};

const REPLIES = { en: 'Acknowledge from anywhere', es: 'Reconocer desde cualquier lugar' };

export const NTFY_REPLIES = {
  ...REPLIES,
  hint: {
    en: 'Without this, the button must reach Telltale, and an iPhone shows no error if it fails.',
    es: 'Sin esto, el botón debe poder conectarse a Telltale, y un iPhone no avisa si falla.',
  },
};

export const TELEGRAM_REPLIES = {
  ...REPLIES,
  hint: {
    en: 'Needs a bot that no other program reads. Public @channels get no button.',
    es: 'Requiere un bot que ningún otro programa lea. Los @canales públicos no reciben el botón.',
  },
};

export const PUSHOVER_REPLIES = {
  ...REPLIES,
  hint: {
    en: 'Alerts of severity Moderate and above then ring as emergencies until they are acknowledged.',
    es: 'Las alertas de gravedad moderada o mayor sonarán como emergencias hasta que se reconozcan.',
  },
};

export const DEAD_MAN_SWITCH = {
  en: 'Warn if Telltale stops',
  es: 'Avisar si Telltale se detiene',
  hint: {
    en: 'ntfy sends the warning within 30 minutes. Only for shared channels.',
    es: 'ntfy envía el aviso en un máximo de 30 minutos. Solo para canales compartidos.',
  },
};

export const CALL = {
  en: 'Call instead of sending an SMS',
  es: 'Llamar en vez de enviar un SMS',
  hint: { en: 'Only for escalation steps.', es: 'Solo para pasos de escalado.' },
};
