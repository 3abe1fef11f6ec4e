/** The report and the track record. The console shows them too, so this folder uses none of the residents' state. */
import type { ResidentLanguage } from '../../../core/residents/wording.ts';
import { TRACK_RECORD_WORDS } from '../../../core/track-record/wording.ts';

const en = {
  ...TRACK_RECORD_WORDS.en,
  titles: { actual: 'Earthquake report', drill: 'Drill report', exercise: 'Exercise report', test: 'Test report' },
  noEarthquake: 'There was no earthquake.',
  ongoing: 'The alert is still active, so these figures can change.',
  official: 'Official',
  officialEpicentre: 'Official epicentre',
  estimate: 'Telltale’s estimate',
  verdicts: {
    'false-alert': 'False alert: the official catalogue lists no such earthquake.',
    unconfirmed:
      'Unconfirmed: no entry of the official catalogue matches it. The catalogue may be late or incomplete, or omit small earthquakes.',
    'not-checked': 'Not checked against an official catalogue.',
    duplicate: 'This was a second alert for that earthquake.',
  },
  map: 'Telltale’s final epicentre (×), and the intensity by its magnitude alone. Places can have been warned of more.',
  columns: ['Place', 'Level told', 'Warning', 'Measured nearby'],
  noPlaces: 'No place has been named.',
  notWarned: 'Not warned',
  noLevel: 'No level',
  later: 'later',
  raisedTo: (name: string, level: string) => `The level in ${name} rose to ${level}`,
  countedDown: (name: string) => `The countdown ended in ${name}`,
  warned: 'Warned',
  lead: (seconds: string, isEarly: boolean) =>
    `Warned ${seconds}\u00a0s ${isEarly ? 'before the shaking' : 'after the shaking began'}`,
  noData: 'No data',
  placesHint: (isOfficial: boolean) =>
    `Levels are intensities, from III (weak) to X; the time is that of the first warning, and the timeline shows each rise. The shaking is taken to begin with the S wave, calculated from ${isOfficial ? 'the official' : 'Telltale’s'} epicentre. Delivery to people takes extra time. Measurements are from the nearest station with data within 30 km.`,
  reached: 'Who was reached',
  notCounted: 'Nothing was counted for this alert.',
  pages: 'Warning pages open and connected',
  pushes: {
    before: 'Push warnings that left before the shaking',
    after: 'Push warnings that left after it began',
    untimed: 'Push warnings without a time for the shaking',
    updates: 'Later pushes: updates and closing messages',
    failures: 'Failed attempts to push',
  },
  heard: 'Taps on “I heard it”',
  sirens: 'Sirens that started',
  of: 'of',
  reachedHint: 'A push counts when its push service accepts it, which does not prove that a phone showed it.',
  timeline: 'Timeline',
  began: 'The earthquake began',
  raised: 'Telltale raised the alert',
  ended: 'The alert ended',
  placeWarned: (name: string) => `${name} was warned`,
  placeShaken: (name: string) => `The shaking reached ${name}`,
  firstPush: 'The first push left',
  sirenOn: (name: string) => `${name} started`,
  sirenOff: (name: string) => `${name} stopped`,
  sirenFailed: (name: string) => `${name} did not confirm its start.`,
  sirenOpen: (name: string) => `${name} has not confirmed its stop.`,
  print: 'Print',
  record: 'Track record',
  since: (from: string) => `Since ${from}.`,
  checked: (source: string, at: string) => `Checked against the catalogue of ${source}, last on ${at}.`,
  unchecked: 'No official catalogue has been read, so misses and false alerts are unknown.',
  counts: {
    hits: 'Earthquakes with an alert',
    needless: 'Of these, too weak to feel where it warned',
    misses: 'Earthquakes missed',
    false_alerts: 'False alerts',
    unconfirmed: 'Unconfirmed alerts',
    not_checked: 'Of these, not checked',
  },
  inTime: 'Shaken places that were warned in time',
  median: 'Median of those warnings',
  detecting: 'Time in which detection was confirmed to work somewhere in the network',
  recordHint:
    'A miss is an earthquake without an alert that should have caused intensity III or more at a named place. Shaken places count once for each earthquake. An unconfirmed alert has no match in the catalogue, but cannot be called false: it is too recent, too small, or near an incomplete entry.',
  empty: 'No alert or miss in this period.',
  report: 'Report',
};

const es: typeof en = {
  ...TRACK_RECORD_WORDS.es,
  titles: {
    actual: 'Informe del sismo',
    drill: 'Informe del simulacro',
    exercise: 'Informe del ejercicio',
    test: 'Informe de la prueba',
  },
  noEarthquake: 'No hubo ningún sismo.',
  ongoing: 'La alerta sigue activa, y estas cifras pueden cambiar.',
  official: 'Oficial',
  officialEpicentre: 'Epicentro oficial',
  estimate: 'Estimación de Telltale',
  verdicts: {
    'false-alert': 'Alerta falsa: el catálogo oficial no registra ese sismo.',
    unconfirmed:
      'Sin confirmar: no coincide con ninguna entrada del catálogo oficial, que puede tardar, estar incompleto u omitir sismos pequeños.',
    'not-checked': 'No se ha comprobado con un catálogo oficial.',
    duplicate: 'Fue una segunda alerta de ese sismo.',
  },
  map: 'Epicentro final de Telltale (×) e intensidad solo según su magnitud. Algunos lugares pudieron recibir un aviso mayor.',
  columns: ['Lugar', 'Nivel avisado', 'Aviso', 'Medido cerca'],
  noPlaces: 'No se ha definido ningún lugar.',
  notWarned: 'Sin aviso',
  noLevel: 'Sin nivel',
  later: 'luego',
  raisedTo: (name, level) => `El nivel en ${name} subió a ${level}`,
  countedDown: (name) => `Terminó la cuenta atrás en ${name}`,
  warned: 'Avisado',
  lead: (seconds, isEarly) => `Aviso ${seconds}\u00a0s ${isEarly ? 'antes' : 'después'} del inicio de la sacudida`,
  noData: 'Sin datos',
  placesHint: (isOfficial) =>
    `Los niveles son intensidades, de III (débil) a X; el tiempo es el del primer aviso, y la cronología muestra cada subida. La sacudida se cuenta desde la onda S, calculada con el epicentro ${isOfficial ? 'oficial' : 'de Telltale'}. El aviso tarda algo más en llegar a las personas. Las medidas son de la estación con datos más cercana, hasta 30 km.`,
  reached: 'A quién llegó',
  notCounted: 'No se contó nada para esta alerta.',
  pages: 'Páginas de aviso abiertas y conectadas',
  pushes: {
    before: 'Avisos push enviados antes de la sacudida',
    after: 'Avisos push enviados después de su inicio',
    untimed: 'Avisos push sin hora de la sacudida',
    updates: 'Otros push: actualizaciones y mensajes finales',
    failures: 'Intentos de push fallidos',
  },
  heard: 'Toques en «Ya lo escuché»',
  sirens: 'Sirenas que se encendieron',
  of: 'de',
  reachedHint: 'Un push cuenta cuando su servicio lo acepta, lo que no prueba que un teléfono lo mostrara.',
  timeline: 'Cronología',
  began: 'Comenzó el sismo',
  raised: 'Telltale emitió la alerta',
  ended: 'Terminó la alerta',
  placeWarned: (name) => `Se avisó a ${name}`,
  placeShaken: (name) => `La sacudida llegó a ${name}`,
  firstPush: 'Salió el primer push',
  sirenOn: (name) => `${name} se encendió`,
  sirenOff: (name) => `${name} se apagó`,
  sirenFailed: (name) => `${name} no confirmó su encendido.`,
  sirenOpen: (name) => `${name} no ha confirmado su apagado.`,
  print: 'Imprimir',
  record: 'Historial de avisos',
  since: (from) => `Desde el ${from}.`,
  checked: (source, at) => `Comprobado con el catálogo de ${source}, por última vez el ${at}.`,
  unchecked: 'No se ha leído ningún catálogo oficial: se desconocen los sismos no detectados y las alertas falsas.',
  counts: {
    hits: 'Sismos con alerta',
    needless: 'De ellos, imperceptibles donde se avisó',
    misses: 'Sismos no detectados',
    false_alerts: 'Alertas falsas',
    unconfirmed: 'Alertas sin confirmar',
    not_checked: 'De ellas, sin comprobar',
  },
  inTime: 'Lugares sacudidos que recibieron el aviso a tiempo',
  median: 'Mediana de esos avisos',
  detecting: 'Tiempo en que se comprobó que la detección funcionaba en alguna parte de la red',
  recordHint:
    'Un sismo no detectado es uno sin alerta que debió causar intensidad III o mayor en un lugar definido. Cada lugar sacudido cuenta una vez por sismo. Una alerta sin confirmar no coincide con el catálogo, pero no puede considerarse falsa: es demasiado reciente o pequeña, o está cerca de una entrada incompleta.',
  empty: 'No hubo alertas ni sismos no detectados en este periodo.',
  report: 'Informe',
};

export const RECORD_TEXTS = { en, es };

export interface Reader {
  readonly language: ResidentLanguage;
  /** The browser's if undefined. */
  readonly timeZone?: string | undefined;
}

export const formatTime = (at: string, { language, timeZone }: Reader, options: Intl.DateTimeFormatOptions): string =>
  new Date(at).toLocaleString({ en: 'en-GB', es: 'es-MX' }[language], { timeZone, hourCycle: 'h23', ...options });

export const formatDateAndTime = (at: string, reader: Reader): string =>
  formatTime(at, reader, {
    day: 'numeric',
    month: 'short',
    year: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    timeZoneName: 'short',
  });
