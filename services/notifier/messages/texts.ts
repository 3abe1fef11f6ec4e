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
  nothingHappened: 'This is not a real alert.',
  placeNames: 'Place names',
  acknowledge: 'Acknowledge',
  gotIt: 'Got it',
  details: 'View details',
  sentAt: (time: string) => `Sent at ${time}.`,
  later: 'This email is not updated: open the link for the current status.',
  youGet: (route: string) => `You receive this through the notification route “${route}”.`,
  stop: 'Unsubscribe',
  summary: (count: number) => (count === 1 ? '1 alert' : `${count} alerts`),
  andMore: (title: string, count: number) => `${title}, and ${count} more ${count === 1 ? 'alert' : 'alerts'}`,
  notListed: (count: number) => `${count} more ${count === 1 ? 'is' : 'are'} not listed.`,
  works: 'This is a test message. The channel works.',
  subscription: (place: string, condition: string | undefined) => ({
    title: `Earthquakes near ${place}`,
    text: `This address was entered to receive earthquake warnings ${condition ?? `near ${place}`}. Confirm the subscription to start them. If you did not request this, ignore this email: you will not be subscribed.`,
    action: 'Confirm subscription',
  }),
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
  nothingHappened: 'No es una alerta real.',
  placeNames: 'Topónimos',
  acknowledge: 'Reconocer',
  gotIt: 'Recibido',
  details: 'Ver detalles',
  sentAt: (time) => `Enviado a las ${time}.`,
  later: 'Este correo no se actualiza: abre el enlace para ver el estado actual.',
  youGet: (route) => `Lo recibes por la ruta de notificación «${route}».`,
  stop: 'Cancelar la suscripción',
  summary: (count) => (count === 1 ? '1 alerta' : `${count} alertas`),
  andMore: (title, count) => `${title}, y ${count} ${count === 1 ? 'alerta' : 'alertas'} más`,
  notListed: (count) => `Hay ${count} más sin mostrar.`,
  works: 'Este es un mensaje de prueba. El canal funciona.',
  subscription: (place, condition) => ({
    title: `Terremotos cerca de ${place}`,
    text: `Se ha indicado esta dirección para recibir avisos de terremotos ${condition ?? `cerca de ${place}`}. Confirma la suscripción para activarlos. Si no lo has solicitado, ignora este correo: no se activará la suscripción.`,
    action: 'Confirmar suscripción',
  }),
  drill: 'Esto es un simulacro. Confirma que has recibido este mensaje.',
};

/** Labels and notices. Sentences about an alert are in alert-texts.ts. */
export const TEXTS: Readonly<Record<Language, typeof en>> = { en, es };
