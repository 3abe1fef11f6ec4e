import { computed } from '@preact/signals';
import { plural } from './plural.ts';
import { language } from './texts.ts';

const MAX_NAMED = 10;
const nameSome = (names: readonly string[]): string =>
  [...names.slice(0, MAX_NAMED), ...(names.length > MAX_NAMED ? ['…'] : [])].join(', ');

const en = {
  title: 'Connect public stations',
  plan: 'Back to the plan',
  noStations: 'No stations chosen',
  noStationsHint: 'Tick a data centre and its stations on the plan.',
  addressTitle: (centre: string) => `Live feed of ${centre}`,
  addressHint:
    'Telltale does not know this data centre’s SeedLink address. Look for it on its website, or untick its stations on the plan.',
  address: 'SeedLink address',
  badAddress: 'Enter a host and an optional port, such as rtserve.example.org:18000. For TLS, start with seedlinks://.',
  saveAddress: 'Save address',
  needsAdmin: 'Only an admin can do this. Send them this page’s link.',
  addGateway: 'Add a new gateway for these stations',
  notOnlyPlan: 'The gateway has more than these stations',
  hasOthers: (id: string, others: readonly string[]) =>
    `The gateway ${id} also has ${nameSome(others)}. Trust covers the whole gateway, so this page does not use it. Give these stations a gateway of their own, or decide on the gateway’s page.`,
  oldStays: 'A new gateway changes nothing about this one, which keeps its sensors and any trust until you revoke it.',
  openGateway: (id: string) => `Open the gateway ${id}`,
  untickedTitle: 'Connected stations that are not ticked',
  untickedHint:
    'Unticking does not disconnect a station. To remove one, open its device, retire it, and come back to this page. To keep it, tick it on the plan.',
  openDevice: (station: string) => `Open ${station}`,
  restore: 'Open to restore',
  commandTitle: '1. Start the gateway',
  run: (until: string) =>
    `Run this on a machine with Telltale and internet access, such as the server itself. The gateway contacts only the addresses in the command. The token works once, until ${until}.`,
  tokenGone: 'If you have the command, run it: this page notices when the gateway starts. A new command replaces it.',
  tokenExpired: 'The command’s token has expired.',
  newCommand: 'Create a new command',
  restart:
    'The gateway is set up. To start it again, or after changing the stations, stop it and run this on its machine:',
  keepRunning: 'The stations send data only while the gateway runs.',
  asService: 'Run it as a service',
  stationsTitle: '2. Check the stations',
  waiting: 'Waiting for the gateway.',
  found: (count: number, total: number) => `The gateway has found ${count} of ${total}.`,
  offline: 'The gateway is offline. Start it again.',
  states: {
    missing: 'not found',
    found: 'found',
    adopted: 'adopted',
    suspended: 'suspended',
    disabled: 'disabled',
    retired: 'retired',
  },
  missingHint:
    'If you ticked a station after starting the gateway, restart the gateway with the command above. The search can take a minute. A station that is still not found may have no live feed. You can continue without it, and add it here if it appears later.',
  trustTitle: '3. Trust them and switch detection on',
  action:
    'This adopts the stations that were found, trusts their gateway, and enables the standard earthquake rules unless detection is already on. The stations can then raise real warnings without anybody’s review.',
  tooFew: (count: number, required: number) =>
    `A warning takes at least ${required} stations, and only ${count} of these can vote. On their own, they cannot raise one.`,
  confirm: (count: number) => `Trust ${count} ${plural(count, 'station', 'stations')} and switch detection on`,
  confirmNone: 'Trust the stations and switch detection on',
  retry: 'It is safe to try again: what has been done is kept.',
  done: (count: number) =>
    `${count} ${plural(count, 'station is', 'stations are')} adopted and trusted. Detection is on.`,
  working: 'Enough stations are online to raise a warning.',
  unconfirmed:
    'Telltale cannot confirm at the moment that the stations can raise a warning. If that lasts more than two minutes, check the problems on the overview.',
  gatewayDown: 'The gateway is offline, so these stations cannot raise a warning.',
  feedDown: 'A feed is disconnected, so its stations cannot raise a warning. The gateway keeps trying to connect.',
  toOverview: 'Continue on the overview',
};

const es: typeof en = {
  title: 'Conectar estaciones públicas',
  plan: 'Volver al plan',
  noStations: 'No hay estaciones elegidas',
  noStationsHint: 'Marque un centro de datos y sus estaciones en el plan.',
  addressTitle: (centre) => `Datos en vivo de ${centre}`,
  addressHint:
    'Telltale no conoce la dirección SeedLink de este centro de datos. Búsquela en su sitio web, o desmarque sus estaciones en el plan.',
  address: 'Dirección SeedLink',
  badAddress:
    'Escriba un servidor y, si hace falta, un puerto, como rtserve.example.org:18000. Para TLS, empiece con seedlinks://.',
  saveAddress: 'Guardar dirección',
  needsAdmin: 'Solo un administrador puede hacerlo. Envíele el enlace de esta página.',
  addGateway: 'Añadir otra pasarela para ellas',
  notOnlyPlan: 'La pasarela tiene algo más que estas estaciones',
  hasOthers: (id, others) =>
    `La pasarela ${id} también tiene ${nameSome(others)}. La confianza abarca toda la pasarela, así que esta página no la usa. Dé a estas estaciones una pasarela propia, o decida en la página de la pasarela.`,
  oldStays:
    'Una pasarela nueva no cambia esta, que conserva sus sensores y la confianza que tenga hasta que la revoque.',
  openGateway: (id) => `Abrir la pasarela ${id}`,
  untickedTitle: 'Estaciones conectadas sin marcar',
  untickedHint:
    'Desmarcar una estación no la desconecta. Para quitarla, abra su dispositivo, retírelo y vuelva a esta página. Para conservarla, márquela en el plan.',
  openDevice: (station) => `Abrir ${station}`,
  restore: 'Abrir para restaurar',
  commandTitle: '1. Inicie la pasarela',
  run: (until) =>
    `Ejecute esto en un equipo con Telltale y acceso a internet, como el propio servidor. La pasarela solo contacta con las direcciones del comando. El token sirve una vez y caduca (${until}).`,
  tokenGone:
    'Si tiene el comando, ejecútelo: esta página detecta cuándo arranca la pasarela. Un comando nuevo lo sustituye.',
  tokenExpired: 'El token del comando ha caducado.',
  newCommand: 'Crear un comando nuevo',
  restart:
    'La pasarela está configurada. Para reiniciarla, o si cambia las estaciones, deténgala y ejecute esto en su equipo:',
  keepRunning: 'Las estaciones solo envían datos mientras la pasarela está en marcha.',
  asService: 'Ejecutarla como servicio',
  stationsTitle: '2. Revise las estaciones',
  waiting: 'Esperando a la pasarela.',
  found: (count, total) => `La pasarela ha encontrado ${count} de ${total}.`,
  offline: 'La pasarela está sin conexión. Iníciela de nuevo.',
  states: {
    missing: 'no encontrada',
    found: 'encontrada',
    adopted: 'adoptada',
    suspended: 'suspendida',
    disabled: 'desactivada',
    retired: 'retirada',
  },
  missingHint:
    'Si marcó una estación después de iniciar la pasarela, reiníciela con el comando de arriba. La búsqueda puede tardar un minuto. Una estación que siga sin aparecer puede no tener datos en vivo. Puede continuar sin ella y añadirla aquí si aparece después.',
  trustTitle: '3. Confíe en ellas y active la detección',
  action:
    'Esto adopta las estaciones encontradas, confía en su pasarela y activa las reglas sísmicas estándar, salvo que la detección ya esté activada. Desde entonces las estaciones pueden emitir avisos reales sin que nadie los revise.',
  tooFew: (count, required) =>
    `Un aviso requiere al menos ${required} estaciones, y de estas solo ${plural(count, 'puede', 'pueden')} votar ${count}. Por sí solas no pueden emitirlo.`,
  confirm: (count) => `Confiar en ${count} ${plural(count, 'estación', 'estaciones')} y activar la detección`,
  confirmNone: 'Confiar en las estaciones y activar la detección',
  retry: 'Puede reintentarlo sin riesgo: lo ya hecho se conserva.',
  done: (count) =>
    `${count} ${plural(count, 'estación adoptada', 'estaciones adoptadas')} y de confianza. La detección está activada.`,
  working: 'Hay suficientes estaciones en línea para emitir un aviso.',
  unconfirmed:
    'Telltale no puede confirmar en este momento que las estaciones puedan emitir un aviso. Si sigue así más de dos minutos, revise los problemas en el resumen.',
  gatewayDown: 'La pasarela está sin conexión, así que estas estaciones no pueden emitir un aviso.',
  feedDown:
    'Una fuente de datos está desconectada, así que sus estaciones no pueden emitir un aviso. La pasarela sigue intentando conectarse.',
  toOverview: 'Continuar en el resumen',
};

export const connectTexts = computed(() => ({ en, es })[language.value]);
