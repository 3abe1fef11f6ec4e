import { plural } from './plural.ts';

export const en = {
  now: 'Now',
  stale: (age: string) => `Stale value from ${age}`,
  sending: (who: string) => `Notifying ${who}`,
  escalatesIn: (duration: string) => `Escalates in ${duration}`,
  since: (times: string, time: string) => `${times} since ${time}.`,
  silent: (count: number) => `${count} ${plural(count, 'device', 'devices')} offline`,
  notWatching: 'Not watching',
  oneDevice: 'One of its devices',
  oneCrossing: 'One of these times',
  endedAfter: (duration: string) => `Ended after ${duration}`,
  notBack: (names: string) => `Did not come back: ${names}.`,
  devices: 'Devices',
  memberStates: { offline: 'Offline', back: 'Back', 'not-due': 'Not due yet', unwatched: 'No longer monitored' },
  mute: 'Mute',
  muteTitle: (headline: string, device: string) => `Mute “${headline}” for ${device}?`,
  muteHint:
    'Until the mute ends, this rule raises no new alerts for this device, and its reminders, escalations and all-clear wait. An active alert stays visible, and a condition that still holds is reported afterwards.',
  mutesRule: 'The mute covers every value that the rule watches on this device. Other rules keep watching.',
  mutesLimit: (value: string) => `Only this limit on “${value}” is muted. The device’s other values stay watched.`,
  muteFor: 'Mute for',
  mutedUntil: (time: string) => `Muted until ${time}`,
  unmute: 'Unmute',
};

export const es: typeof en = {
  now: 'Ahora',
  stale: (age) => `Valor desactualizado de ${age}`,
  sending: (who) => `Notificando a ${who}`,
  escalatesIn: (duration) => `Se escala en ${duration}`,
  since: (times, time) => `${times} desde ${time}.`,
  silent: (count) => `${count} ${plural(count, 'dispositivo', 'dispositivos')} sin conexión`,
  notWatching: 'Sin supervisión',
  oneDevice: 'Uno de sus dispositivos',
  oneCrossing: 'Una de esas veces',
  endedAfter: (duration) => `Terminó tras ${duration}`,
  notBack: (names) => `Sin volver: ${names}.`,
  devices: 'Dispositivos',
  memberStates: { offline: 'Sin conexión', back: 'De vuelta', 'not-due': 'En plazo', unwatched: 'Sin supervisión' },
  mute: 'Silenciar',
  muteTitle: (headline, device) => `¿Silenciar «${headline}» para ${device}?`,
  muteHint:
    'Mientras dure, esta regla no emite alertas nuevas para este dispositivo y retiene sus recordatorios, escalados y avisos del fin. Una alerta activa sigue visible y, si la condición persiste, se notifica después.',
  mutesRule: 'Afecta a todos los valores que la regla vigila en este dispositivo. Las demás reglas siguen vigilando.',
  mutesLimit: (value) =>
    `Solo se silencia este límite de «${value}». Los demás valores del dispositivo siguen vigilados.`,
  muteFor: 'Silenciar durante',
  mutedUntil: (time) => `Silenciado hasta ${time}`,
  unmute: 'Quitar silencio',
};
