import { END_REASON_WORDS } from '../../../core/text/end-reason-words.ts';
import type { Language } from './texts.ts';

const en = {
  /** Translates the headline of the shipped rules. Any other is the operator's own text. */
  headline: (headline: string) => headline,
  near: (what: string, place: string) => `${what} near ${place}`,
  beganAt: (time: string) => `began at ${time}`,
  /** Title prefixes. */
  outcomes: {
    ...END_REASON_WORDS.en,
    missed: 'Already resolved',
    past: 'Past alert',
    'other-limit': 'Still out of range',
    'none-back': 'Recovery not confirmed',
  },
  /** A program may match the title, so it keeps that of earlier releases. */
  machineOutcomes: { maintenance: END_REASON_WORDS.en.unwatched, limits_changed: 'Ended by a rule change' },
  subjectPrefixes: { reminder: 'Reminder', escalation: 'Unacknowledged' },
  recovered: 'This alert is resolved.',
  missed: 'This alert began and ended before you were notified.',
  past: 'These readings arrived after the condition had ended. They were checked against the rule as it was on their arrival.',
  pastEvent: 'This is not a warning. The event is past: its readings arrived late, or detection was down or behind.',
  limits_changed:
    'This alert ended because other limits now apply. The value had not returned to normal under the previous limits.',
  calibrated:
    'This alert ended because the probe’s calibration offset changed. With the earlier offset, the value would not be back to normal: check the new one.',
  'other-limit':
    'This alert ended because the value is now beyond the other limit of the range. A new alert follows if it stays there.',
  'none-back': 'This is not an all-clear.',
  replaced:
    'This is not an all-clear. The limits changed while the value was beyond them, and the alert of another rule took over.',
  takesOver: 'This continues an earlier alert, under another limit.',
  cancelledByOperator: 'This was a false alarm: an operator cancelled it.',
  cancelledByRecount: 'This was a false alarm: too few nearby stations confirmed it.',
  reason: (note: string) => `Reason: ${note}`,
  unwatched: (why: string) => `Monitoring ended because ${why}. The condition may still be present.`,
  unwatchedBecause: {
    'rule-deleted': 'the rule was deleted',
    // Deleting a rule disables it first.
    'rule-disabled': 'the rule is no longer in use',
    'device-disabled': 'the device was disabled or removed',
    maintenance: 'the device was put in maintenance',
    changed: 'the configuration changed',
  },
  maintenance: 'This alert is paused because the device was put in maintenance. The condition may still be present.',
  lost: 'Telltale lost track of this alert and does not know whether it is resolved. Check the situation.',
  worsened: (severity: string) => `This alert has worsened. Its severity is now: ${severity}.`,
  probe: (name: string) => `The probe ${name} raised it. Other probes may have their own alerts.`,
  hiddenDevice: 'The device is now outside your zones, so its name and readings are not shown.',
  earlierPeak: (severity: string, time: string, value: string | null) =>
    `Its severity was higher earlier: ${severity} at ${time}${value === null ? '' : ` (${value})`}.`,
  escalation: 'Nobody has acknowledged it yet.',
  reminder: 'It is still active and unacknowledged.',
  raisedLate: (delay: string) => `This alert was raised late, ${delay} after the time of its readings.`,
  late: (delay: string) => `This notification was delayed by ${delay}.`,
  began: (time: string) => `It began at ${time}.`,
  lasted: (duration: string, time: string) => `It began at ${time} and lasted ${duration}.`,
  orEarlier: (time: string) => `${time} or earlier`,
  between: (shortest: string, longest: string) => `between ${shortest} and ${longest}`,
  endedInGap: (from: string, to: string) => `It ended between ${from} and ${to}, when there were no readings.`,
  atTime: (time: string, sentence: string) => `At ${time}: ${sentence}`,
  latestAt: (value: string, time: string) => `Latest value: ${value} at ${time}.`,
  latestResultAt: (time: string, sentence: string) => `Latest result, at ${time}: ${sentence}`,
  extremeSoFar: (value: string, isLowest: boolean) => `${isLowest ? 'Lowest' : 'Peak'} so far: ${value}.`,
  upTo: (duration: string) => `up to ${duration}`,
  atLeast: (duration: string) => `at least ${duration}`,
  peak: (severity: string) => `Peak severity: ${severity}.`,
  measured: (device: string, value: string) => `${device} measured ${value}`,
  changed: (device: string, rate: string) => `The value at ${device} changed by ${rate}`,
  used: (device: string, amount: string) => `${device} used ${amount}`,
  inWindow: { hour: (amount: string) => `${amount} in an hour`, day: (amount: string) => `${amount} in 24 hours` },
  deviated: (device: string, score: string) => `${device} deviated from its baseline with a score of ${score}`,
  comparisons: {
    above: (limit: string) => `, above ${limit}.`,
    below: (limit: string) => `, below ${limit}.`,
    beyond: (limit: string) => `, outside ±${limit}.`,
    unknown: (limit: string) => ` (threshold: ${limit}).`,
  },
  recoveredTo: (value: string) => `The value recovered to ${value}.`,
  latest: (value: string) => `Latest value: ${value}.`,
  extreme: (value: string, isLowest: boolean) => `${isLowest ? 'Lowest' : 'Peak'}: ${value}`,
  booleans: {
    active: (device: string, reading: string) => `${device} reports ${reading}.`,
    ended: (device: string, reading: string) => `${device} reported ${reading}.`,
    resolved: (device: string, metric: string, from: string, to: string) =>
      `At ${device}, ${metric} changed from ${from} back to ${to}.`,
  },
  atPeak: (measurement: string) => `At peak severity: ${measurement}`,
  peakUnknown: 'Other readings may have been more extreme.',
  silent: (device: string, time: string, limit: string) =>
    `${device} sent no readings for more than ${limit} after ${time}.`,
  offline: (device: string, time: string) => `${device} is offline: it has sent nothing since ${time}.`,
  wentOffline: (device: string, time: string) => `${device} went offline after its message of ${time}.`,
  stopped: (device: string, metrics: string, time: string) =>
    `${device} still reports, but has sent no ${metrics} since ${time}.`,
  gatewayOffline: (gateway: string, time: string) =>
    `Its gateway ${gateway} has been offline since ${time}: check the gateway and its connection first.`,
  includesOffset: 'Values include a calibration offset.',
  reportsAgain: 'Readings are arriving again.',
  geofence: (device: string, when: 'inside' | 'outside', zone: string | undefined) =>
    `${device} reported a position ${when} ${zone === undefined ? 'the monitored zone' : `the zone ${zone}`}.`,
  triggered: (votes: number, expected: number | undefined, km: string) =>
    `${votes} stations within ${km} km triggered${expected === undefined ? '' : `, of ${expected} expected`}.`,
  detectedIn: (seconds: number) => `Detected in ${seconds} s.`,
  highest: (device: string, value: string) => `Highest reading: ${value} at ${device}.`,
};

const es: typeof en = {
  headline: (headline) => (['Earthquake', 'Drill earthquake'].includes(headline) ? 'Sismo' : headline),
  near: (what, place) => `${what} cerca de ${place}`,
  beganAt: (time) => `empezó a las ${time}`,
  outcomes: {
    ...END_REASON_WORDS.es,
    missed: 'Ya resuelta',
    past: 'Alerta pasada',
    'other-limit': 'Sigue fuera de rango',
    'none-back': 'Recuperación sin confirmar',
  },
  machineOutcomes: { maintenance: END_REASON_WORDS.es.unwatched, limits_changed: 'Terminada por un cambio de regla' },
  subjectPrefixes: { reminder: 'Recordatorio', escalation: 'Sin reconocer' },
  recovered: 'Esta alerta está resuelta.',
  missed: 'Esta alerta empezó y terminó antes de que se enviara el aviso.',
  past: 'Estas lecturas llegaron cuando la situación ya había terminado. Se evaluaron con la regla vigente a su llegada.',
  pastEvent:
    'Esto no es un aviso. El evento ya ocurrió: sus lecturas llegaron tarde, o la detección estaba detenida o atrasada.',
  limits_changed:
    'Esta alerta terminó porque ahora rigen otros límites. El valor no se había normalizado según los límites anteriores.',
  calibrated:
    'Esta alerta terminó porque cambió la corrección de calibración de la sonda. Con la anterior, el valor no se habría normalizado: compruebe la nueva.',
  'other-limit':
    'Esta alerta terminó porque el valor ha rebasado el otro límite del rango. Si se mantiene así, habrá una nueva alerta.',
  'none-back': 'Esto no significa que esté resuelto.',
  replaced:
    'Esto no significa que esté resuelta. Los límites cambiaron con el valor fuera de ellos, y la alerta de otra regla tomó el relevo.',
  takesOver: 'Es la continuación de una alerta anterior, con otro límite.',
  cancelledByOperator: 'Fue una falsa alarma: un operador la canceló.',
  cancelledByRecount: 'Fue una falsa alarma: no la confirmaron suficientes estaciones cercanas.',
  reason: (note) => `Motivo: ${note}`,
  unwatched: (why) => `La supervisión terminó porque ${why}. Es posible que la situación continúe.`,
  unwatchedBecause: {
    'rule-deleted': 'se eliminó la regla',
    'rule-disabled': 'la regla ya no está en uso',
    'device-disabled': 'se desactivó el dispositivo o se retiró',
    maintenance: 'se puso el dispositivo en mantenimiento',
    changed: 'cambió la configuración',
  },
  maintenance:
    'Esta alerta está en pausa porque se puso el dispositivo en mantenimiento. Es posible que la situación continúe.',
  lost: 'Telltale perdió el seguimiento de esta alerta y no sabe si ha terminado. Compruebe la situación.',
  worsened: (severity) => `Esta alerta ha empeorado. Su gravedad es ahora: ${severity}.`,
  probe: (name) => `La generó la sonda ${name}. Otras sondas pueden tener sus propias alertas.`,
  hiddenDevice: 'El dispositivo está ahora fuera de sus zonas, por lo que no se muestran su nombre ni sus lecturas.',
  earlierPeak: (severity, time, value) =>
    `Su gravedad fue mayor antes: ${severity} a las ${time}${value === null ? '' : ` (${value})`}.`,
  escalation: 'Nadie la ha reconocido todavía.',
  reminder: 'Sigue activa y sin reconocer.',
  raisedLate: (delay) => `Esta alerta se emitió tarde, ${delay} después de la hora de sus lecturas.`,
  late: (delay) => `Este mensaje llega con ${delay} de retraso.`,
  began: (time) => `Empezó a las ${time}.`,
  lasted: (duration, time) => `Empezó a las ${time} y duró ${duration}.`,
  orEarlier: (time) => `${time} o antes`,
  between: (shortest, longest) => `entre ${shortest} y ${longest}`,
  endedInGap: (from, to) => `Terminó entre las ${from} y las ${to}, cuando no hubo lecturas.`,
  atTime: (time, sentence) => `A las ${time}: ${sentence}`,
  latestAt: (value, time) => `Último valor: ${value} a las ${time}.`,
  latestResultAt: (time, sentence) => `Último resultado, a las ${time}: ${sentence}`,
  extremeSoFar: (value, isLowest) => `${isLowest ? 'Mínimo' : 'Pico'} hasta ahora: ${value}.`,
  upTo: (duration) => `hasta ${duration}`,
  atLeast: (duration) => `al menos ${duration}`,
  peak: (severity) => `Gravedad máxima: ${severity}.`,
  measured: (device, value) => `${device} midió ${value}`,
  changed: (device, rate) => `El valor de ${device} cambió ${rate}`,
  used: (device, amount) => `${device} consumió ${amount}`,
  inWindow: { hour: (amount) => `${amount} en una hora`, day: (amount) => `${amount} en 24 horas` },
  deviated: (device, score) => `${device} se desvió de su referencia con un índice de ${score}`,
  comparisons: {
    above: (limit) => `, por encima de ${limit}.`,
    below: (limit) => `, por debajo de ${limit}.`,
    beyond: (limit) => `, fuera de ±${limit}.`,
    unknown: (limit) => ` (umbral: ${limit}).`,
  },
  recoveredTo: (value) => `El valor volvió a ${value}.`,
  latest: (value) => `Último valor: ${value}.`,
  extreme: (value, isLowest) => `${isLowest ? 'Mínimo' : 'Pico'}: ${value}`,
  booleans: {
    active: (device, reading) => `${device} indica ${reading}.`,
    ended: (device, reading) => `${device} indicó ${reading}.`,
    resolved: (device, metric, from, to) => `En ${device}, ${metric} volvió de ${from} a ${to}.`,
  },
  atPeak: (measurement) => `En la gravedad máxima: ${measurement}`,
  peakUnknown: 'Otras lecturas pueden haber sido más extremas.',
  silent: (device, time, limit) => `${device} no envió lecturas durante más de ${limit} desde las ${time}.`,
  offline: (device, time) => `${device} está sin conexión: no ha enviado nada desde las ${time}.`,
  wentOffline: (device, time) => `${device} quedó sin conexión tras su mensaje de las ${time}.`,
  stopped: (device, metrics, time) => `${device} sigue enviando datos, pero no envía ${metrics} desde las ${time}.`,
  gatewayOffline: (gateway, time) =>
    `Su pasarela ${gateway} está sin conexión desde las ${time}: revise primero la pasarela y su conexión.`,
  includesOffset: 'Los valores incluyen una corrección de calibración.',
  reportsAgain: 'Vuelven a llegar lecturas.',
  geofence: (device, when, zone) =>
    `${device} indicó una posición ${when === 'inside' ? 'dentro' : 'fuera'} de la zona ${zone ?? 'supervisada'}.`,
  triggered: (votes, expected, km) =>
    `Se activaron ${votes} estaciones en un radio de ${km} km${expected === undefined ? '' : `, de ${expected} previstas`}.`,
  detectedIn: (seconds) => `Detectado en ${seconds} s.`,
  highest: (device, value) => `Lectura más alta: ${value} en ${device}.`,
};

export const ALERT_TEXTS: Readonly<Record<Language, typeof en>> = { en, es };
