import type { Language } from '../texts.ts';

type Side = 'above' | 'below' | 'beyond';

/** A statement follows the device's name in a title, so it starts in lower case and has no full stop. */
const en = {
  since: (statement: string, time: string) => `${statement} since ${time}`,
  at: (statement: string, time: string) => `${statement} at ${time}`,
  onlySince: (time: string) => `Since ${time}.`,
  heldFor: (statement: string, duration: string, time: string) => `${statement} for ${duration}, from ${time}.`,
  heldFrom: (statement: string, time: string) => `${statement} from ${time}.`,
  backTo: (value: string) => `back to ${value}`,
  backToNormal: 'back to normal',
  again: (statement: string) => `${statement} again`,
  without: (name: string) => `no ${name}`,
  sides: {
    above: (limit: string) => `above ${limit}`,
    below: (limit: string) => `below ${limit}`,
    beyond: (limit: string) => `outside ±${limit}`,
  },
  crossed: (side: Side, limit: string, time: string) =>
    `It ${{ above: 'rose above ', below: 'fell below ', beyond: 'went outside ±' }[side]}${limit} at ${time}.`,
  was: (side: Side, duration: string) =>
    `It was ${{ above: 'high', below: 'low', beyond: 'out of range' }[side]} for ${duration}`,
  withExtreme: (side: Side, value: string) => `with a ${side === 'below' ? 'minimum' : 'maximum'} of ${value}`,
  orWorse: (side: Side, value: string) => `${value} or ${{ above: 'more', below: 'less', beyond: 'beyond' }[side]}`,
  reached: (value: string) => `It reached ${value}.`,
  severityLimit: (limit: string) => `The limit for this severity is ${limit}.`,
  rising: (rate: string) => `rising by ${rate}`,
  falling: (rate: string) => `falling by ${rate}`,
  changing: (rate: string) => `changing faster than ${rate}`,
  changingSlowly: (side: Side, rate: string) => `rate of change ${side === 'below' ? 'below' : 'above'} ${rate}`,
  unusual: (name: string) => `unusual ${name}`,
  farFromUsual: 'far from its usual values',
  score: (score: string, limit: string) => `Its deviation score was ${score}, and the limit is ${limit}.`,
  offline: 'offline',
  noReadings: (names: string | undefined) => (names === undefined ? 'no readings' : `no ${names} readings`),
  and: ' and ',
  reportingAgain: 'reporting again',
  stillReports: 'The device still sends its other values.',
  expectedEvery: (duration: string) => `A reading is expected at least every ${duration}.`,
  position: (isInside: boolean, zone: string | undefined) =>
    `${isInside ? 'inside' : 'outside'} ${zone ?? 'the monitored zone'}`,
  resultUnknown: 'After that, the result became unknown.',
  formula: (text: string) => `Formula: ${text}`,
  alert: 'Alert',
  endedAlert: 'The alert was',
  acknowledged: (by: string | undefined) => (by === undefined ? 'Already acknowledged.' : `Acknowledged by ${by}.`),
  severity: (severity: string) => `Severity: ${severity}.`,
  worsened: 'This alert has worsened.',
};

const es: typeof en = {
  since: (statement, time) => `${statement} desde las ${time}`,
  at: (statement, time) => `${statement} a las ${time}`,
  onlySince: (time) => `Desde las ${time}.`,
  heldFor: (statement, duration, time) => `${statement} durante ${duration}, desde las ${time}.`,
  heldFrom: (statement, time) => `${statement} a partir de las ${time}.`,
  backTo: (value) => `de nuevo en ${value}`,
  backToNormal: 'vuelve a la normalidad',
  again: (statement) => `${statement} de nuevo`,
  without: (name) => `sin ${name}`,
  sides: {
    above: (limit) => `por encima de ${limit}`,
    below: (limit) => `por debajo de ${limit}`,
    beyond: (limit) => `fuera de ±${limit}`,
  },
  crossed: (side, limit, time) =>
    `${{ above: 'Superó ', below: 'Bajó de ', beyond: 'Salió de ±' }[side]}${limit} a las ${time}.`,
  was: (side, duration) =>
    `El valor estuvo ${{ above: 'alto', below: 'bajo', beyond: 'fuera de rango' }[side]} durante ${duration}`,
  withExtreme: (side, value) => `con un ${side === 'below' ? 'mínimo' : 'máximo'} de ${value}`,
  orWorse: (side, value) => `${value} o ${{ above: 'más', below: 'menos', beyond: 'más allá' }[side]}`,
  reached: (value) => `Llegó a ${value}.`,
  severityLimit: (limit) => `El límite de esta gravedad es ${limit}.`,
  rising: (rate) => `en ascenso de ${rate}`,
  falling: (rate) => `en descenso de ${rate}`,
  changing: (rate) => `cambio de más de ${rate}`,
  changingSlowly: (side, rate) => `ritmo de cambio por ${side === 'below' ? 'debajo' : 'encima'} de ${rate}`,
  unusual: (name) => `valor inusual de ${name}`,
  farFromUsual: 'lejos de sus valores habituales',
  score: (score, limit) => `Su índice de desviación fue ${score}, y el límite es ${limit}.`,
  offline: 'sin conexión',
  noReadings: (names) => (names === undefined ? 'sin lecturas' : `sin lecturas de ${names}`),
  and: ' y ',
  reportingAgain: 'vuelve a enviar lecturas',
  stillReports: 'El dispositivo sigue enviando sus otros valores.',
  expectedEvery: (duration) => `Se espera una lectura al menos cada ${duration}.`,
  position: (isInside, zone) => `${isInside ? 'dentro' : 'fuera'} de ${zone ?? 'la zona supervisada'}`,
  resultUnknown: 'Después, el resultado pasó a ser desconocido.',
  formula: (text) => `Fórmula: ${text}`,
  alert: 'Alerta',
  endedAlert: 'La alerta era',
  acknowledged: (by) => (by === undefined ? 'Ya está reconocida.' : `Reconocida por ${by}.`),
  severity: (severity) => `Gravedad: ${severity}.`,
  worsened: 'Esta alerta ha empeorado.',
};

export const PERSON_TEXTS: Readonly<Record<Language, typeof en>> = { en, es };
