import type { Severity } from '../../../core/alerts/alert.ts';

export type Language = 'en' | 'es';

const en = {
  severities: {
    Extreme: 'Extreme',
    Severe: 'Severe',
    Moderate: 'Moderate',
    Minor: 'Minor',
    Unknown: 'Unknown severity',
  } satisfies Record<Severity, string>,
  exercise: 'Exercise',
  test: 'Test',
  notRealAlert: 'This is not a real alert.',
  placeNames: 'Place names',
  acknowledge: 'Acknowledge',
  acknowledgeAll: 'Acknowledge all',
  buttonSpent: 'This button no longer works. Use that of a newer message, or the console.',
  mute: 'Mute',
  confirmReceipt: 'Confirm receipt',
  details: 'View details',
  sentAt: (time: string) => `Sent at ${time}.`,
  notUpdated: 'This email is not updated: open the link for the current status.',
  routeReason: (route: string) => `You receive this through the notification route “${route}”.`,
  unsubscribe: 'Unsubscribe',
  summary: (count: number) => (count === 1 ? '1 alert' : `${count} alerts`),
  andMore: (title: string, count: number) => `${title}, and ${count} more ${count === 1 ? 'alert' : 'alerts'}`,
  notListed: (count: number) => `${count} more ${count === 1 ? 'is' : 'are'} not listed.`,
  testMessage: 'This is a test message. The channel works.',
  drill: 'This is a drill. Please confirm that you received this message.',
};

const es: typeof en = {
  severities: {
    Extreme: 'Extrema',
    Severe: 'Grave',
    Moderate: 'Moderada',
    Minor: 'Leve',
    Unknown: 'Gravedad desconocida',
  },
  exercise: 'Simulacro',
  test: 'Prueba',
  notRealAlert: 'No es una alerta real.',
  placeNames: 'Topónimos',
  acknowledge: 'Reconocer',
  acknowledgeAll: 'Reconocer todas',
  buttonSpent: 'Este botón ya no funciona. Use el de un mensaje más reciente, o la consola.',
  mute: 'Silenciar',
  confirmReceipt: 'Confirmar recepción',
  details: 'Ver detalles',
  sentAt: (time) => `Enviado a las ${time}.`,
  notUpdated: 'Este correo no se actualiza: el enlace muestra el estado actual.',
  routeReason: (route) => `Lo recibe por la ruta de notificación «${route}».`,
  unsubscribe: 'Cancelar la suscripción',
  summary: (count) => (count === 1 ? '1 alerta' : `${count} alertas`),
  andMore: (title, count) => `${title}, y ${count} ${count === 1 ? 'alerta' : 'alertas'} más`,
  notListed: (count) => `Hay ${count} más sin mostrar.`,
  testMessage: 'Este es un mensaje de prueba. El canal funciona.',
  drill: 'Esto es un simulacro. Confirme que ha recibido este mensaje.',
};

/** Labels and notices. Sentences about an alert are in alert-texts.ts. */
export const NOTIFICATION_TEXTS: Readonly<Record<Language, typeof en>> = { en, es };
