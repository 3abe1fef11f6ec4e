import { computed } from '@preact/signals';
import { plural } from './plural.ts';
import { language } from './texts.ts';

const en = {
  search: 'Type to search',
  remove: (name: string) => `Remove ${name}`,
  use: (text: string) => `Use “${text}”`,
  noMatches: 'No matches',
  unchosen: 'Choose an entry from the list, or delete the text.',
  loading: 'Loading…',
  failed: 'The list could not be loaded',
  more: 'Type to narrow the list',
  devices: (count: number) => `${count} ${plural(count, 'device', 'devices')}`,
  tagCase: (tag: string, other: string) =>
    `Some devices have the tag “${other}”. Tags are case-sensitive: a rule or route for “${tag}” does not match “${other}”.`,
};

const es: typeof en = {
  search: 'Escriba para buscar',
  remove: (name) => `Quitar ${name}`,
  use: (text) => `Usar «${text}»`,
  noMatches: 'Sin coincidencias',
  unchosen: 'Elija una entrada de la lista, o borre el texto.',
  loading: 'Cargando…',
  failed: 'No se pudo cargar la lista',
  more: 'Escriba para acotar la lista',
  devices: (count) => `${count} ${plural(count, 'dispositivo', 'dispositivos')}`,
  tagCase: (tag, other) =>
    `Hay dispositivos con la etiqueta «${other}». Las etiquetas distinguen mayúsculas: una regla o ruta para «${tag}» no incluye «${other}».`,
};

export const pickerTexts = computed(() => ({ en, es })[language.value]);
