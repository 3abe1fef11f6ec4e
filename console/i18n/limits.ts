import { computed } from '@preact/signals';
import { plural } from './plural.ts';
import { language } from './texts.ts';

const en = {
  current: 'Current values',
  set: 'Set limits',
  title: (name: string) => `Limits for ${name}`,
  limits: 'Limits',
  range: (min: string, max: string) => `${min} to ${max}`,
  choices: { fridge: 'Fridge', freezer: 'Freezer', other: 'Other limits', none: 'No limits' },
  atOnce: 'Alert at once, on the first reading outside the limits',
  notNow: 'Not now',
  now: (value: string) => `Current value: ${value}`,
  outside: 'This is already outside these limits, so expect an alert.',
  invalid: 'Enter two numbers, the lower one first.',
  unchanged: 'No rule changes.',
  otherZones:
    'A rule that also covers other zones watches this device. Ask an operator of all zones to set its limits.',
  changes: {
    created: (rule: string, isAtOnce: boolean) =>
      `Creates the rule ${rule}, which alerts ${isAtOnce ? 'at once' : 'after 10 minutes outside the limits'}.`,
    joined: (rule: string) => `Adds this device to the rule ${rule}.`,
    left: (rule: string) => `Removes this device from the rule ${rule}.`,
    narrowed: (rule: string) =>
      `Removes this device from the rule ${rule}. That rule keeps its other devices, but no longer includes new ones: set limits for each.`,
    disabled: (rule: string) => `Disables the rule ${rule}, which watches no other device.`,
  },
  saved: 'Limits saved',
  noSilenceRule: 'No rule raises an alert if this sensor stops reporting.',
  addSilenceRule: 'Add the Silence rule',
  diagnostics: 'Diagnostics and keys',
  watched: 'Watched devices',
  shownOf: (shown: number, total: number) => `${shown} of ${total}`,
  alreadyOutside: (count: number) => `${count} ${plural(count, 'device is', 'devices are')} already outside the limits`,
  isOutside: 'outside the limits',
  unchecked: (count: number) => `Too many devices to compare all values: ${count} not checked.`,
  unsaved: 'Your changes are not saved yet. Leave this page?',
  conditions: {
    outside: (range: string) => `outside ${range}`,
    above: (limit: string) => `above ${limit}`,
    below: (limit: string) => `below ${limit}`,
    beyond: (limit: string) => `beyond ±${limit}`,
    rate: (comparison: string, time: string) => `change ${comparison} in ${time}`,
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
  set: 'Fijar límites',
  title: (name) => `Límites de ${name}`,
  limits: 'Límites',
  range: (min, max) => `${min} a ${max}`,
  choices: { fridge: 'Nevera', freezer: 'Congelador', other: 'Otros límites', none: 'Sin límites' },
  atOnce: 'Avisar de inmediato, con la primera lectura fuera de los límites',
  notNow: 'Ahora no',
  now: (value) => `Valor actual: ${value}`,
  outside: 'Ya está fuera de estos límites, así que cabe esperar una alerta.',
  invalid: 'Escriba dos números, primero el menor.',
  unchanged: 'No cambia ninguna regla.',
  otherZones:
    'Una regla que también abarca otras zonas vigila este dispositivo. Pida a un operador de todas las zonas que fije sus límites.',
  changes: {
    created: (rule, isAtOnce) =>
      `Crea la regla ${rule}, que avisa ${isAtOnce ? 'de inmediato' : 'tras 10 minutos fuera de los límites'}.`,
    joined: (rule) => `Añade este dispositivo a la regla ${rule}.`,
    left: (rule) => `Quita este dispositivo de la regla ${rule}.`,
    narrowed: (rule) =>
      `Quita este dispositivo de la regla ${rule}. Esa regla conserva los demás, pero ya no incluirá los nuevos: fije límites para cada uno.`,
    disabled: (rule) => `Desactiva la regla ${rule}, que no vigila ningún otro dispositivo.`,
  },
  saved: 'Límites guardados',
  noSilenceRule: 'Ninguna regla avisa si este sensor deja de enviar datos.',
  addSilenceRule: 'Añadir la regla Sin datos',
  diagnostics: 'Diagnóstico y claves',
  watched: 'Dispositivos vigilados',
  shownOf: (shown, total) => `${shown} de ${total}`,
  alreadyOutside: (count) =>
    `${count} ${plural(count, 'dispositivo ya está', 'dispositivos ya están')} fuera de los límites`,
  isOutside: 'fuera de los límites',
  unchecked: (count) => `Hay demasiados dispositivos para comparar todos los valores: ${count} sin comprobar.`,
  unsaved: 'Los cambios aún no están guardados. ¿Salir de esta página?',
  conditions: {
    outside: (range) => `fuera de ${range}`,
    above: (limit) => `por encima de ${limit}`,
    below: (limit) => `por debajo de ${limit}`,
    beyond: (limit) => `más allá de ±${limit}`,
    rate: (comparison, time) => `cambio ${comparison} en ${time}`,
    deviation: (comparison) => `desviación de la línea base ${comparison}`,
    absence: (time) => `sin datos durante ${time}`,
    offline: (time) => `sin conexión, o sin un valor vigilado, durante al menos ${time}`,
    geofence: (isInside, zone) => `${isInside ? 'dentro' : 'fuera'} de la zona ${zone}`,
    quorum: (count, radius) => `${count} o más activados en ${radius}`,
    lasting: (condition, time) => `${condition} durante ${time}`,
  },
};

export const limitTexts = computed(() => ({ en, es })[language.value]);
