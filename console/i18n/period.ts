import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  range: (from: string, to: string) => `${from} to ${to}`,
  custom: 'Custom…',
  title: 'Choose a period',
  from: 'From',
  to: 'To',
  show: 'Show',
  endsBeforeStart: 'The end must be after the start.',
  outOfRange: 'Choose a start between 1970 and now, and an end before the year 9999.',
  invalidAddress: 'The period in the address is not valid. Choose another.',
};

const es: typeof en = {
  range: (from, to) => `${from} – ${to}`,
  custom: 'Otro…',
  title: 'Elegir un periodo',
  from: 'Desde',
  to: 'Hasta',
  show: 'Mostrar',
  endsBeforeStart: 'El final debe ser posterior al inicio.',
  outOfRange: 'Elija un inicio entre 1970 y ahora, y un final anterior al año 9999.',
  invalidAddress: 'El periodo de la dirección no es válido. Elija otro.',
};

export const periodTexts = computed(() => (language.value === 'es' ? es : en));
