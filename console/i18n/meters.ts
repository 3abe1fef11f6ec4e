import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  today: 'Today',
  noneToday: 'No reading today',
  reading: (value: string) => `Meter reading ${value}`,
  bars: { hour: 'Consumption per hour', day: 'Consumption per day', month: 'Consumption per month' },
  total: 'Total',
  about: (amount: string) => `about ${amount}`,
  soFar: (amount: string) => `${amount} so far`,
  noData: 'No data',
  estimated: 'Estimated: readings are missing, so the consumption is spread over the gap',
  timeZone: (name: string) => `Times are in the installation’s time zone, ${name}.`,
  useTimeZone: (name: string) => `Change it to ${name}`,
  mark: 'Mark as counter',
  unmark: 'Not a counter',
  marked: (metric: string) => `${metric} is shown as consumption`,
  unmarked: (metric: string) => `${metric} is shown as it is sent`,
  newMeter: 'New meter',
  newMeterHint: 'The step from the old meter’s last reading to the new one’s first is not counted as consumption.',
  changedAt: 'Time of the change',
  changedAtHint:
    'Leave it empty if it was just now. A jump in the readings within an hour of it is found automatically.',
  stepLeftOut: (from: string, to: string, time: string) => `The step from ${from} to ${to} (${time}) is not counted.`,
  nextStepLeftOut: (from: string) => `The step from ${from} to the next reading will not be counted.`,
  noStep: 'The new meter is recorded. There is no earlier reading, so nothing is left out.',
};

const es: typeof en = {
  today: 'Hoy',
  noneToday: 'Sin lecturas hoy',
  reading: (value) => `Lectura del contador: ${value}`,
  bars: { hour: 'Consumo por hora', day: 'Consumo por día', month: 'Consumo por mes' },
  total: 'Total',
  about: (amount) => `aprox. ${amount}`,
  soFar: (amount) => `${amount} hasta ahora`,
  noData: 'Sin datos',
  estimated: 'Estimado: faltan lecturas, así que el consumo se reparte en ese intervalo',
  timeZone: (name) => `Se usa la zona horaria de la instalación, ${name}.`,
  useTimeZone: (name) => `Cambiarla a ${name}`,
  mark: 'Marcar como contador',
  unmark: 'No es un contador',
  marked: (metric) => `${metric} se muestra como consumo`,
  unmarked: (metric) => `${metric} se muestra tal como se envía`,
  newMeter: 'Contador nuevo',
  newMeterHint: 'El salto entre la última lectura del contador anterior y la primera del nuevo no cuenta como consumo.',
  changedAt: 'Momento del cambio',
  changedAtHint: 'Déjelo vacío si fue ahora. Un salto en las lecturas a menos de una hora se detecta solo.',
  stepLeftOut: (from, to, time) => `El salto de ${from} a ${to} (${time}) no se cuenta.`,
  nextStepLeftOut: (from) => `El salto de ${from} a la próxima lectura no se contará.`,
  noStep: 'Contador nuevo registrado. No hay lecturas anteriores, así que no se omite nada.',
};

export const meterTexts = computed(() => ({ en, es })[language.value]);
