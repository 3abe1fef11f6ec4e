/** How the track record is worded on pages, in notices and on the command line. */
import type { MissCause, OfficialEarthquake, TrackRecordEntry } from './entry.ts';

const en = {
  outcomes: {
    hit: 'Alerted',
    miss: 'Missed',
    'false-alert': 'False alert',
    unconfirmed: 'Unconfirmed',
    'not-checked': 'Not checked',
    duplicate: 'Second alert for one earthquake',
  } satisfies Record<TrackRecordEntry['outcome'], string>,
  failures: ['an earthquake was missed', 'an alert was false'],
  withdrawn: 'The warning was withdrawn as a false alarm.',
  nearIncompleteEntry: 'The catalogue has an incomplete or unreadable entry that may be this earthquake.',
  cause: 'Likely cause',
  causes: {
    'few-stations': 'too few stations were in range',
    offline: 'too few stations were online',
    late: 'the stations’ data came too late',
    'not-detecting': 'detection was not working',
    overlap: 'it came during the alert of another earthquake',
    weak: 'the shaking at the stations was too weak to trigger enough of them',
  } satisfies Record<MissCause, string>,
};

const es: typeof en = {
  outcomes: {
    hit: 'Con alerta',
    miss: 'No detectado',
    'false-alert': 'Alerta falsa',
    unconfirmed: 'Sin confirmar',
    'not-checked': 'Sin comprobar',
    duplicate: 'Segunda alerta de un mismo sismo',
  },
  failures: ['no se detectó un sismo', 'una alerta fue falsa'],
  withdrawn: 'El aviso se retiró por ser una falsa alarma.',
  nearIncompleteEntry: 'El catálogo tiene una entrada incompleta o ilegible que puede ser este sismo.',
  cause: 'Causa probable',
  causes: {
    'few-stations': 'había muy pocas estaciones cerca',
    offline: 'había muy pocas estaciones en línea',
    late: 'los datos de las estaciones llegaron demasiado tarde',
    'not-detecting': 'la detección no funcionaba',
    overlap: 'ocurrió durante la alerta de otro sismo',
    weak: 'la sacudida en las estaciones fue demasiado débil para activar suficientes',
  },
};

export const TRACK_RECORD_WORDS = { en, es };

/** Such as "M4.5, Pleasant Hill, CA (USGS)". */
export const describeOfficial = ({ magnitude, region, source }: OfficialEarthquake): string =>
  `M${magnitude.toFixed(1)}${region && `, ${region}`} (${source})`;

export function describeEntry(entry: TrackRecordEntry, language: 'en' | 'es'): string {
  const { outcome, official, alert, cause } = entry;
  const t = TRACK_RECORD_WORDS[language];
  const size = official ? describeOfficial(official) : alert?.magnitude && `M${alert.magnitude.toFixed(1)} (Telltale)`;
  const sentences = [
    size ? `${t.outcomes[outcome]}: ${size}.` : `${t.outcomes[outcome]}.`,
    cause && `${t.cause}: ${t.causes[cause]}.`,
    entry.near_incomplete_entry && t.nearIncompleteEntry,
    alert?.withdrawn && t.withdrawn,
  ];
  return sentences.filter(Boolean).join(' ');
}
