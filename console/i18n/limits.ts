import { computed } from '@preact/signals';
import { plural } from './plural.ts';
import { language } from './texts.ts';

const en = {
  current: 'Current values',
  set: 'Set a limit',
  range: (min: string, max: string) => `${min} to ${max}`,
  exempt: 'Exempt from limits',
  alertsOn: (word: string) => `Alert when it says “${word}”`,
  allDevices: 'All devices',
  noSilenceRule: 'No rule raises an alert if this sensor stops reporting.',
  addSilenceRule: 'Alert when any device goes offline',
  diagnostics: 'Diagnostics and keys',
  watched: 'Watched devices',
  shownOf: (shown: number, total: number) => `${shown} of ${total}`,
  alreadyOutside: (count: number) => `${count} ${plural(count, 'device is', 'devices are')} already outside the limits`,
  isOutside: 'outside the limits',
  unchecked: (count: number) => `Too many devices to compare all values: ${count} not checked.`,
  unsaved: 'Your changes are not saved yet. Leave this page?',
  target: {
    limit: (target: string) => `Limit for ${target}`,
    exemption: (target: string) => `Exemption for ${target}`,
    all: 'all devices',
    site: (name: string) => `the site ${name}`,
    device: (id: string) => `the device ${id}`,
  },
  exemption: {
    title: 'Exemption',
    effect:
      'While it is enabled, it replaces the inherited limit, and never alerts. Disable or delete it to go back to that limit.',
  },
  conditions: {
    exempt: 'no limit applies',
    outside: (range: string) => `outside ${range}`,
    above: (limit: string) => `above ${limit}`,
    below: (limit: string) => `below ${limit}`,
    beyond: (limit: string) => `beyond ±${limit}`,
    rate: (comparison: string, time: string) => `change ${comparison} in ${time}`,
    inAny: { hour: 'in any hour', day: 'in any 24 hours' },
    deviation: (comparison: string) => `deviation from the baseline ${comparison}`,
    absence: (time: string) => `no data for ${time}`,
    offline: (time: string) => `offline, or a watched value missing, for at least ${time}`,
    geofence: (isInside: boolean, zone: string) => `${isInside ? 'inside' : 'outside'} the zone ${zone}`,
    quorum: (count: number, radius: string) => `${count} or more triggered within ${radius}`,
    lasting: (condition: string, time: string) => `${condition} for ${time}`,
  },
};

const es: typeof en = {
  current: 'Valores actuales',
  set: 'Fijar un límite',
  range: (min, max) => `${min} a ${max}`,
  exempt: 'Exento de límites',
  alertsOn: (word) => `Avisar cuando indique «${word}»`,
  allDevices: 'Todos los dispositivos',
  noSilenceRule: 'Ninguna regla avisa si este sensor deja de enviar datos.',
  addSilenceRule: 'Avisar cuando un dispositivo se desconecte',
  diagnostics: 'Diagnóstico y claves',
  watched: 'Dispositivos vigilados',
  shownOf: (shown, total) => `${shown} de ${total}`,
  alreadyOutside: (count) =>
    `${count} ${plural(count, 'dispositivo ya está', 'dispositivos ya están')} fuera de los límites`,
  isOutside: 'fuera de los límites',
  unchecked: (count) => `Hay demasiados dispositivos para comparar todos los valores: ${count} sin comprobar.`,
  unsaved: 'Los cambios aún no están guardados. ¿Salir de esta página?',
  target: {
    limit: (target) => `Límite para ${target}`,
    exemption: (target) => `Exención para ${target}`,
    all: 'todos los dispositivos',
    site: (name) => `el sitio ${name}`,
    device: (id) => `el dispositivo ${id}`,
  },
  exemption: {
    title: 'Exención',
    effect:
      'Mientras está activada, sustituye al límite heredado y nunca avisa. Desactívela o elimínela para volver a ese límite.',
  },
  conditions: {
    exempt: 'no se aplica ningún límite',
    outside: (range) => `fuera de ${range}`,
    above: (limit) => `por encima de ${limit}`,
    below: (limit) => `por debajo de ${limit}`,
    beyond: (limit) => `más allá de ±${limit}`,
    rate: (comparison, time) => `cambio ${comparison} en ${time}`,
    inAny: { hour: 'en una hora', day: 'en 24 horas' },
    deviation: (comparison) => `desviación de la línea base ${comparison}`,
    absence: (time) => `sin datos durante ${time}`,
    offline: (time) => `sin conexión, o sin un valor vigilado, durante al menos ${time}`,
    geofence: (isInside, zone) => `${isInside ? 'dentro' : 'fuera'} de la zona ${zone}`,
    quorum: (count, radius) => `${count} o más activados en ${radius}`,
    lasting: (condition, time) => `${condition} durante ${time}`,
  },
};

export const limitTexts = computed(() => ({ en, es })[language.value]);
