import { computed } from '@preact/signals';
import { plural } from './plural.ts';
import { language } from './texts.ts';

const en = {
  title: (file: string) => `Import ${file}`,
  checking: 'Checking the file…',
  tooLarge: (megabytes: number) => `The file is larger than ${megabytes} MB. Split it.`,
  stopped: 'The check was stopped.',
  close: 'Close',
  submit: (devices: number) => `Import ${devices} ${plural(devices, 'device', 'devices')}`,
  counts: (added: number, changed: number, unchanged: number) =>
    `${added} new, ${changed} changed, ${unchanged} unchanged`,
  nothingStored: 'Nothing has been stored yet.',
  noRows: 'The file has no devices.',
  errors: (count: number) =>
    `${count} ${plural(count, 'error', 'errors')} in the file. Correct it and choose it again.`,
  warnings: (count: number) => `${count} ${plural(count, 'warning', 'warnings')}`,
  onLine: (line: number, detail: string) => `Line ${line}: ${detail}`,
  more: (count: number) => `${count} more not shown.`,
  preview: 'Preview',
  device: 'Device',
  values: 'Values',
  added: 'New',
  changed: 'Changed',
  empty: 'empty',
  fields: {
    name: 'Name',
    class: 'Class',
    status: 'Status',
    site: 'Site',
    owner: 'Owner',
    tags: 'Tags',
    lat: 'Latitude',
    lon: 'Longitude',
    alt_m: 'Altitude (m)',
  } as Readonly<Record<string, string>>,
};

const es: typeof en = {
  title: (file) => `Importar ${file}`,
  checking: 'Comprobando el archivo…',
  tooLarge: (megabytes) => `El archivo supera los ${megabytes} MB. Divídalo.`,
  stopped: 'La comprobación se detuvo.',
  close: 'Cerrar',
  submit: (devices) => `Importar ${devices} ${plural(devices, 'dispositivo', 'dispositivos')}`,
  counts: (added, changed, unchanged) => `Nuevos: ${added}; modificados: ${changed}; sin cambios: ${unchanged}`,
  nothingStored: 'Todavía no se ha guardado nada.',
  noRows: 'El archivo no contiene dispositivos.',
  errors: (count) => `${count} ${plural(count, 'error', 'errores')} en el archivo. Corríjalo y vuelva a elegirlo.`,
  warnings: (count) => `${count} ${plural(count, 'advertencia', 'advertencias')}`,
  onLine: (line, detail) => `Línea ${line}: ${detail}`,
  more: (count) => `${count} más sin mostrar.`,
  preview: 'Vista previa',
  device: 'Dispositivo',
  values: 'Valores',
  added: 'Nuevo',
  changed: 'Modificado',
  empty: 'vacío',
  fields: {
    name: 'Nombre',
    class: 'Clase',
    status: 'Estado',
    site: 'Sitio',
    owner: 'Propietario',
    tags: 'Etiquetas',
    lat: 'Latitud',
    lon: 'Longitud',
    alt_m: 'Altitud (m)',
  },
};

export const importTexts = computed(() => ({ en, es })[language.value]);
