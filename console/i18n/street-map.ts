import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  scale: 'Scale',
  unavailable: 'Street map unavailable. Showing the offline map.',
  blocked: (origin: string) => `The street map needs ${origin}, which is not allowed. Showing the offline map.`,
  retry: 'Retry',
  hint: 'The offline map shows coasts and borders, and contacts no other server. With a street map, the browser of each signed-in user loads tiles from your provider, which sees their address and the area viewed. The public page always uses the offline map.',
  kind: 'Base map',
  kinds: { offline: 'Offline map', raster: 'Raster tiles', style: 'Map style' },
  template: 'Tile URL template',
  templateHint: 'With {z}, {x} and {y}. Every signed-in user can read it, including any key in it.',
  maxZoom: 'Highest zoom level of the tiles',
  style: 'Style URL',
  styleHint: 'A MapLibre style document. Every signed-in user can read the URL, including any key in it.',
  origins: 'Other origins',
  originsHint: 'If the style loads tiles, fonts or sprites from other servers. Separate them with spaces.',
  attribution: 'Attribution',
  attributionHint: 'The credit that your provider requires, as plain text.',
  attributionUrl: 'Attribution link (optional)',
  save: 'Save',
  preview: 'Saved map',
};

const es: typeof en = {
  scale: 'Escala',
  unavailable: 'Mapa de calles no disponible. Se muestra el mapa sin conexión.',
  blocked: (origin) => `El mapa de calles necesita ${origin}, que no está permitido. Se muestra el mapa sin conexión.`,
  retry: 'Reintentar',
  hint: 'El mapa sin conexión muestra costas y fronteras, y no contacta con ningún otro servidor. Con un mapa de calles, el navegador de cada usuario con sesión carga teselas de su proveedor, que ve su dirección y la zona consultada. La página pública siempre usa el mapa sin conexión.',
  kind: 'Mapa base',
  kinds: { offline: 'Mapa sin conexión', raster: 'Teselas ráster', style: 'Estilo de mapa' },
  template: 'Plantilla de URL de las teselas',
  templateHint: 'Con {z}, {x} e {y}. Todo usuario con sesión puede leerla, incluida cualquier clave que contenga.',
  maxZoom: 'Nivel de zoom máximo de las teselas',
  style: 'URL del estilo',
  styleHint: 'Un documento de estilo de MapLibre. Todo usuario con sesión puede leer la URL, incluida cualquier clave.',
  origins: 'Otros orígenes',
  originsHint: 'Si el estilo carga teselas, fuentes o iconos de otros servidores. Sepárelos con espacios.',
  attribution: 'Atribución',
  attributionHint: 'El crédito que exige su proveedor, como texto sin formato.',
  attributionUrl: 'Enlace de la atribución (opcional)',
  save: 'Guardar',
  preview: 'Mapa guardado',
};

export const streetMapTexts = computed(() => ({ en, es })[language.value]);
