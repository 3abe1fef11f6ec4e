import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  modes: { on: 'The page is on', demo: 'The page shows only the demo', off: 'The page is off' },
  modeHints: {
    on: 'Anybody can see real earthquakes and your named places, and subscribe to warnings.',
    demo: 'Anybody can see simulated earthquakes, public drills and the texts below. Real earthquakes and places stay private.',
    off: 'Residents see nothing until you switch it on.',
  },
  forced: 'TELLTALE_API_PUBLIC_PAGE=true keeps the page on. Remove that setting and restart to switch it here.',
  switchOn: 'Switch on',
  switchOnTitle: 'Switch the public page on?',
  switchOff: 'Switch off',
  switchOffTitle: 'Switch the public page off?',
  switchOffHint:
    'Open pages and push subscribers get no more real warnings. Email subscribers still do, until you remove them.',
  open: 'Open page',
  notHttps:
    'This address is not HTTPS, so phones cannot get push notifications or install the page. Serve Telltale over HTTPS, and set TELLTALE_API_PUBLIC_URL.',
  localOnly:
    'This address works only on this computer. Before you print the poster, set TELLTALE_API_PUBLIC_URL to an HTTPS address, which phones need to get push notifications and install the page.',
  town: 'Your town',
  name: 'Name',
  nameHint: 'The title of the page and the poster.',
  contact: 'Contact',
  contactHint: 'Who runs the network, and how to reach them.',
  instructions: 'Instructions',
  instructionsHint: 'What to do after an earthquake, such as where to gather.',
  language: 'Language',
  timeZone: 'Time zone',
  defaultsHint: 'For messages that have no other language.',
  zoneHint: 'Suggested by this browser. Save to use it.',
  ntfy: 'ntfy topic (optional)',
  telegram: 'Telegram channel (optional)',
  linkHint: 'The page only links to it. To send warnings there, connect it under Notifications.',
  save: 'Save',
  saved: 'Saved',
  subscribers: 'Subscribers',
  kinds: { push: 'Push', email: 'Email' },
  removeAll: 'Remove all',
  removeAllTitles: { push: 'Remove all push subscribers', email: 'Remove all email subscribers' },
  removeAllHint: 'They get no more warnings until they subscribe again, and are not notified. This cannot be undone.',
  address: 'Remove one email address',
  remove: 'Remove',
  removed: (count: number) => (count === 0 ? 'No subscription found' : `Subscriptions removed: ${count}`),
  embed: 'Embed',
  embedHint: 'Shows a status line on another site, unless the page is off.',
  poster: 'Poster',
  print: 'Print poster',
  /** In the town's language, not the reader's. */
  sheet: {
    title: 'Earthquake warnings',
    headline: 'Get earthquake warnings on your phone',
    code: 'QR code of the public page',
    steps: ['Scan the code', 'Check or choose your town', 'Turn on notifications or alarm mode'],
    action: 'If it warns or shakes: drop, cover and hold on',
    limits: 'Free, and without an account. A warning can be late or missing, and does not replace official alerts.',
  },
};

const es: typeof en = {
  modes: { on: 'La página está activada', demo: 'La página solo muestra la demo', off: 'La página está desactivada' },
  modeHints: {
    on: 'Cualquiera puede ver los sismos reales y sus lugares con nombre, y suscribirse a los avisos.',
    demo: 'Cualquiera puede ver los sismos simulados, los simulacros públicos y los textos de abajo. Los sismos y lugares reales siguen siendo privados.',
    off: 'Los habitantes no ven nada hasta que la active.',
  },
  forced:
    'TELLTALE_API_PUBLIC_PAGE=true mantiene la página activada. Quite ese ajuste y reinicie para controlarla aquí.',
  switchOn: 'Activar',
  switchOnTitle: '¿Activar la página pública?',
  switchOff: 'Desactivar',
  switchOffTitle: '¿Desactivar la página pública?',
  switchOffHint:
    'Las páginas abiertas y los suscriptores push dejan de recibir avisos reales. Los suscriptores por correo los reciben hasta que los elimine.',
  open: 'Abrir la página',
  notHttps:
    'Esta dirección no es HTTPS, así que los teléfonos no pueden recibir notificaciones push ni instalar la página. Sirva Telltale por HTTPS y defina TELLTALE_API_PUBLIC_URL.',
  localOnly:
    'Esta dirección solo funciona en este equipo. Antes de imprimir el cartel, defina TELLTALE_API_PUBLIC_URL con una dirección HTTPS, que los teléfonos necesitan para recibir notificaciones push e instalar la página.',
  town: 'Su localidad',
  name: 'Nombre',
  nameHint: 'El título de la página y del cartel.',
  contact: 'Contacto',
  contactHint: 'Quién opera la red y cómo contactarle.',
  instructions: 'Instrucciones',
  instructionsHint: 'Qué hacer después de un sismo, por ejemplo dónde reunirse.',
  language: 'Idioma',
  timeZone: 'Zona horaria',
  defaultsHint: 'Para los mensajes que no tienen otro idioma.',
  zoneHint: 'La sugiere este navegador. Guarde para usarla.',
  ntfy: 'Tema de ntfy (opcional)',
  telegram: 'Canal de Telegram (opcional)',
  linkHint: 'La página solo lo enlaza. Para enviar avisos allí, conéctelo en Notificaciones.',
  save: 'Guardar',
  saved: 'Guardado',
  subscribers: 'Suscriptores',
  kinds: { push: 'Push', email: 'Correo' },
  removeAll: 'Eliminar todos',
  removeAllTitles: {
    push: 'Eliminar todos los suscriptores push',
    email: 'Eliminar todos los suscriptores por correo',
  },
  removeAllHint: 'No recibirán más avisos hasta que vuelvan a suscribirse, y no se les notifica. No se puede deshacer.',
  address: 'Eliminar una dirección de correo',
  remove: 'Eliminar',
  removed: (count) => (count === 0 ? 'No se encontró ninguna suscripción' : `Suscripciones eliminadas: ${count}`),
  embed: 'Insertar',
  embedHint: 'Muestra una línea de estado en otro sitio, salvo que la página esté desactivada.',
  poster: 'Cartel',
  print: 'Imprimir el cartel',
  sheet: {
    title: 'Avisos de sismo',
    headline: 'Recibe avisos de sismo en tu celular',
    code: 'Código QR de la página pública',
    steps: ['Escanea el código', 'Confirma o elige tu localidad', 'Activa las notificaciones o el modo alarma'],
    action: 'Si avisa o tiembla: agáchate, cúbrete y sujétate',
    limits: 'Gratis y sin cuenta. Un aviso puede llegar tarde o no llegar, y no sustituye a las alertas oficiales.',
  },
};

export const publicSettingsTexts = computed(() => ({ en, es })[language.value]);
export const POSTER_TEXTS = { en: en.sheet, es: es.sheet };
