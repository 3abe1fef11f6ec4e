import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  /** The words of a field, by what the installation has. */
  kinds: {
    sites: { one: 'Site', many: 'Sites', all: 'All sites', by: 'By site', outside: 'No site' },
    zones: { one: 'Zone', many: 'Zones', all: 'All zones', by: 'By zone', outside: 'Outside all zones' },
    both: {
      one: 'Site or zone',
      many: 'Sites and zones',
      all: 'All sites and zones',
      by: 'By site and zone',
      outside: 'No site or zone',
    },
  },
  labelled: (name: string) => `${name} (site)`,
  fieldHint:
    'Where it is, such as a building. Only a site from the list can have its own limits, notifications and people.',
  caseDiffers: (typed: string, other: string) => `“${other}” already exists. Case matters: “${typed}” is not the same.`,
  misspelt: (typed: string, site: string) =>
    `“${typed}” is only a label, so no site’s limits apply. Did you mean “${site}”?`,
  mapAreas: 'Areas on a map',
  noSite: 'No site',
  unchanged: 'Unchanged',
  add: 'New site',
  create: 'Create site',
  name: 'Site name',
  addHint: 'Devices that already have this name as their site join it.',
  none: 'No sites yet',
  noneHint:
    'A site is a named place, such as a building. Rules, notifications, users and reports can be limited to it.',
  offline: 'Offline',
  alerts: 'Active alerts',
  actions: 'Actions',
  rename: 'Rename',
  renameTitle: (name: string) => `Rename ${name}`,
  save: 'Save',
  saved: (name: string) => `${name} saved`,
  delete: 'Delete',
  deleteTitle: (name: string) => `Delete ${name}`,
  deleteHint: 'Its devices and their readings stay. The devices keep its name as a label.',
};

const es: typeof en = {
  kinds: {
    sites: { one: 'Sitio', many: 'Sitios', all: 'Todos los sitios', by: 'Por sitio', outside: 'Sin sitio' },
    zones: { one: 'Zona', many: 'Zonas', all: 'Todas las zonas', by: 'Por zona', outside: 'Fuera de las zonas' },
    both: {
      one: 'Sitio o zona',
      many: 'Sitios y zonas',
      all: 'Todos los sitios y zonas',
      by: 'Por sitio y zona',
      outside: 'Sin sitio ni zona',
    },
  },
  labelled: (name) => `${name} (sitio)`,
  fieldHint:
    'Dónde está, por ejemplo un edificio. Solo un sitio de la lista puede tener sus propios límites, notificaciones y personas.',
  caseDiffers: (typed, other) => `Ya existe «${other}». Se distinguen las mayúsculas: «${typed}» no es lo mismo.`,
  misspelt: (typed, site) =>
    `«${typed}» es solo una etiqueta, así que no se aplican los límites de ningún sitio. ¿Quería decir «${site}»?`,
  mapAreas: 'Áreas en un mapa',
  noSite: 'Sin sitio',
  unchanged: 'Sin cambios',
  add: 'Nuevo sitio',
  create: 'Crear sitio',
  name: 'Nombre del sitio',
  addHint: 'Los dispositivos que ya tienen este nombre como sitio pasan a formar parte de él.',
  none: 'Aún no hay sitios',
  noneHint:
    'Un sitio es un lugar con nombre, como un edificio. Las reglas, las notificaciones, los usuarios y los informes pueden limitarse a él.',
  offline: 'Sin conexión',
  alerts: 'Alertas activas',
  actions: 'Acciones',
  rename: 'Renombrar',
  renameTitle: (name) => `Renombrar ${name}`,
  save: 'Guardar',
  saved: (name) => `Se guardó ${name}`,
  delete: 'Eliminar',
  deleteTitle: (name) => `Eliminar ${name}`,
  deleteHint: 'Sus dispositivos y sus lecturas se conservan. Los dispositivos mantienen su nombre como texto.',
};

export const siteTexts = computed(() => ({ en, es })[language.value]);
