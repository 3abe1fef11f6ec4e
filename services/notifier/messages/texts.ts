import type { Alert } from '../../../contracts/api/alerts.ts';
import type { Severity } from '../../../core/alerts/alert.ts';

export type Language = 'en' | 'es';

interface Agreement {
  readonly votes: number;
  readonly listening: number | null;
  readonly km: string;
  readonly seconds: string | undefined;
}

interface NoticeTexts {
  readonly title: string;
  readonly text: string;
  readonly action: string;
}

/** Everything that messages say, in one language. */
export interface Texts {
  readonly severities: Readonly<Record<Severity, string>>;
  readonly exercise: string;
  readonly test: string;
  readonly nothingHappened: string;
  readonly falseAlarm: string;
  readonly placeNames: string;
  readonly near: (what: string, place: string) => string;
  readonly beganAt: (time: string) => string;
  readonly arrives: (zone: string) => string;
  readonly onIt: string;
  readonly gotIt: string;
  readonly why: string;
  readonly agreed: (agreement: Agreement) => string;
  readonly strongest: (device: string, value: string) => string;
  readonly sentAt: (time: string) => string;
  readonly later: string;
  /** What the picture shows, for who does not see it. */
  readonly map: string;
  readonly youGet: (route: string) => string;
  readonly stop: string;
  readonly nobodyYet: string;
  readonly goesOn: string;
  readonly summary: (count: number) => string;
  readonly andMore: (title: string, count: number) => string;
  readonly takenBack: string;
  /** Of a channel that somebody tries. */
  readonly works: string;
  readonly drill: string;
  readonly subscription: (place: string) => NoticeTexts;
}

const en: Texts = {
  severities: {
    Extreme: 'Extreme',
    Severe: 'Severe',
    Moderate: 'Moderate',
    Minor: 'Minor',
    Unknown: 'Unknown severity',
  },
  exercise: 'Exercise',
  test: 'Test',
  nothingHappened: 'Nothing has happened.',
  falseAlarm: 'False alarm',
  placeNames: 'Place names',
  near: (what, place) => `${what} near ${place}`,
  beganAt: (time) => `began at ${time}`,
  arrives: (zone) => `Strong shaking arrives, ${zone}`,
  onIt: 'I’m on it',
  gotIt: 'Got it',
  why: 'Why this alert?',
  agreed: ({ votes, listening, km, seconds }) => {
    const who =
      listening === null
        ? `${votes}`
        : votes >= listening
          ? `All ${listening} online`
          : `${votes} of ${listening} online`;
    return `${who} devices within ${km} km felt it${seconds === undefined ? '' : ` in ${seconds} s`}.`;
  },
  strongest: (device, value) => `Strongest at ${device}: ${value}.`,
  sentAt: (time) => `Sent at ${time}.`,
  later: 'Later news is on the alert’s page, not in this mail.',
  map: 'Map of where it began and how far strong shaking has come. The text says the same.',
  youGet: (route) => `You get this because of “${route}”.`,
  stop: 'Stop these mails',
  nobodyYet: 'Nobody has acknowledged it yet.',
  goesOn: 'It is still going on, and nobody has acknowledged it.',
  summary: (count) => (count === 1 ? '1 alert' : `${count} alerts`),
  andMore: (title, count) => `${title}, and ${count} more ${count === 1 ? 'alert' : 'alerts'}`,
  takenBack: 'This was a false alarm: it did not happen.',
  works: 'This channel works: alerts arrive here.',
  subscription: (place) => ({
    title: `Earthquakes near ${place}`,
    text: `Somebody wants to tell you of earthquakes near ${place}. Press the button, and we do; otherwise you hear nothing more from us.`,
    action: 'Tell me',
  }),
  drill: 'This is a drill. Press the button, so that we see that messages reach you.',
};

const es: Texts = {
  severities: {
    Extreme: 'Extrema',
    Severe: 'Grave',
    Moderate: 'Moderada',
    Minor: 'Leve',
    Unknown: 'Gravedad desconocida',
  },
  exercise: 'Simulacro',
  test: 'Prueba',
  nothingHappened: 'No ha pasado nada.',
  falseAlarm: 'Falsa alarma',
  placeNames: 'Topónimos',
  near: (what, place) => `${what} cerca de ${place}`,
  beganAt: (time) => `empezó a las ${time}`,
  arrives: (zone) => `La sacudida fuerte llega, ${zone}`,
  onIt: 'Me encargo',
  gotIt: 'Recibido',
  why: '¿Por qué esta alerta?',
  agreed: ({ votes, listening, km, seconds }) => {
    const who = listening === null ? `${votes}` : votes >= listening ? `Los ${listening}` : `${votes} de ${listening}`;
    const online = listening === null ? 'dispositivos' : 'dispositivos conectados';
    return `${who} ${online} a menos de ${km} km lo sintieron${seconds === undefined ? '' : ` en ${seconds} s`}.`;
  },
  strongest: (device, value) => `Más fuerte en ${device}: ${value}.`,
  sentAt: (time) => `Enviado a las ${time}.`,
  later: 'Las novedades están en la página de la alerta, no en este correo.',
  map: 'Mapa de dónde empezó y hasta dónde ha llegado la sacudida fuerte. El texto dice lo mismo.',
  youGet: (route) => `Lo recibes por «${route}».`,
  stop: 'No recibir más estos correos',
  nobodyYet: 'Nadie se ocupa todavía.',
  goesOn: 'Continúa, y nadie se ocupa.',
  summary: (count) => (count === 1 ? '1 alerta' : `${count} alertas`),
  andMore: (title, count) => `${title}, y ${count} ${count === 1 ? 'alerta' : 'alertas'} más`,
  takenBack: 'Se ha retirado: lo que se avisó no ocurrió.',
  works: 'Este canal funciona: las alertas llegan aquí.',
  subscription: (place) => ({
    title: `Terremotos cerca de ${place}`,
    text: `Alguien quiere que te avisemos de los terremotos cerca de ${place}. Pulsa el botón y lo haremos; si no, no sabrás más de nosotros.`,
    action: 'Avísame',
  }),
  drill: 'Esto es un simulacro. Pulsa el botón para que veamos que los avisos te llegan.',
};

export const TEXTS: Readonly<Record<Language, Texts>> = { en, es };

/** What an alert is called: where it is, and first of all whether it is real. */
export function titleOf(
  { status, headline, near, device, wave }: Pick<Alert, 'status' | 'headline' | 'near' | 'device' | 'wave'>,
  texts: Texts,
): string {
  const name = device === null ? headline : `${headline}: ${device.name}`;
  const title = device === null && wave !== null && near !== null ? texts.near(name, near.name) : name;
  return status === 'Actual' ? title : `${status === 'Test' ? texts.test : texts.exercise}: ${title}`;
}

/** One takes longer to make than a message to write. */
const formatters = new Map<string, Intl.DateTimeFormat>();

function formatterOf(language: string, options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat {
  const key = JSON.stringify([language, options]);
  const known = formatters.get(key) ?? new Intl.DateTimeFormat(language, options);
  formatters.set(key, known);
  return known;
}

/** `17:39:39 CST` */
export function formatTime(ms: number, timeZone: string, language: Language, withZone = true): string {
  const options = { timeZone, hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' } as const;
  const time = formatterOf(language, options).format(ms);
  return withZone ? `${time} ${zoneName(ms, timeZone)}` : time;
}

/** `CST`; where English has no letters for it, the offset. */
export function zoneName(ms: number, timeZone: string): string {
  const parts = formatterOf('en-US', { timeZone, timeZoneName: 'short' }).formatToParts(ms);
  return parts.find(({ type }) => type === 'timeZoneName')?.value ?? timeZone;
}
