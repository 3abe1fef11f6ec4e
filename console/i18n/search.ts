import { computed } from '@preact/signals';
import { plural } from './plural.ts';
import { language } from './texts.ts';

/** Words that also find a page, by the page's path. Home, Map and the theme have no path of their own. */
type Synonyms = Readonly<Record<string, string>>;

const englishSynonyms = {
  home: 'overview dashboard values status problems',
  theme: 'dark light night mode',
  map: 'overview stations traces earthquakes',
  '/alerts': 'alarms incidents history',
  '/rules': 'limits thresholds mute offline stale templates formula',
  '/statistics': 'metrics latency charts',
  '/track-record': 'earthquakes missed false warnings',
  '/devices': 'sensors add import firmware maintenance retired',
  '/devices/blind-spots': 'blind spots stations',
  '/plan': 'public stations connect past earthquakes town',
  '/gateways': 'home assistant mqtt zigbee2mqtt shelly esphome tasmota lorawan',
  '/new-sensors': 'adopt inbox ignored',
  '/records': 'reports export csv readings inspection',
  '/compare': 'charts graphs',
  '/settings/channels':
    'channels routes phone email ntfy telegram slack discord teams sms pushover webhook push escalation',
  '/drills': 'exercises',
  '/settings/people': 'settings users accounts roles invitations invite api tokens',
  '/settings/profile': 'account password two-factor 2fa',
  '/settings/zones': 'buildings rooms areas locations geofence',
  '/settings/places': 'towns cities',
  '/settings/public-page': 'residents poster subscribers',
  '/settings/setup': 'lan wifi network other devices qr private servers allowed addresses',
  '/settings/map': 'tiles',
  '/settings/jobs': 'queues tasks',
  '/security': 'blocked addresses anomalies requests traffic sessions signed in logins audit log changes history',
};

const spanishSynonyms: typeof englishSynonyms = {
  home: 'resumen panel valores estado problemas',
  theme: 'modo oscuro claro noche',
  map: 'resumen estaciones trazas sismos terremotos',
  '/alerts': 'alarmas incidentes historial',
  '/rules': 'límites umbrales silenciar sin conexión desactualizado plantillas fórmula',
  '/statistics': 'métricas latencia gráficas',
  '/track-record': 'sismos terremotos falsas alarmas',
  '/devices': 'sensores añadir importar firmware mantenimiento retirados',
  '/devices/blind-spots': 'puntos ciegos estaciones',
  '/plan': 'estaciones públicas conectar sismos pasados localidad',
  '/gateways': 'gateways home assistant mqtt zigbee2mqtt shelly esphome tasmota lorawan',
  '/new-sensors': 'adoptar bandeja ignorados',
  '/records': 'informes exportar csv lecturas inspección',
  '/compare': 'gráficas gráficos',
  '/settings/channels':
    'canales rutas teléfono correo email ntfy telegram slack discord teams sms pushover webhook push escalado',
  '/drills': 'ejercicios',
  '/settings/people': 'ajustes usuarios cuentas roles invitaciones invitar api tokens',
  '/settings/profile': 'cuenta contraseña dos factores 2fa',
  '/settings/zones': 'edificios salas áreas ubicaciones geocerca',
  '/settings/places': 'localidades pueblos ciudades',
  '/settings/public-page': 'residentes cartel suscriptores',
  '/settings/setup': 'lan wifi red local otros dispositivos qr servidores privados direcciones permitidas',
  '/settings/map': 'teselas',
  '/settings/jobs': 'colas trabajos',
  '/security':
    'direcciones bloqueadas anomalías solicitudes peticiones tráfico sesiones accesos registro de auditoría cambios historial',
};

const en = {
  label: 'Search devices, sites and pages',
  close: 'Close',
  results: 'Results',
  page: 'Page',
  site: 'Site',
  device: 'Device',
  chartOf: (count: number) => `Chart of ${count} ${plural(count, 'device', 'devices')}`,
  inDeviceList: (text: string) => `Search the device list for “${text}”`,
  count: (count: number) => (count === 0 ? 'No results' : `${count} ${plural(count, 'result', 'results')}`),
  loading: 'Searching…',
  failed: 'Devices or sites could not be loaded.',
  synonyms: englishSynonyms as Synonyms,
};

const es: typeof en = {
  label: 'Buscar dispositivos, sitios y páginas',
  close: 'Cerrar',
  results: 'Resultados',
  page: 'Página',
  site: 'Sitio',
  device: 'Dispositivo',
  chartOf: (count) => `Gráfico de ${count} ${plural(count, 'dispositivo', 'dispositivos')}`,
  inDeviceList: (text) => `Buscar «${text}» en la lista de dispositivos`,
  count: (count) => (count === 0 ? 'Sin resultados' : `${count} ${plural(count, 'resultado', 'resultados')}`),
  loading: 'Buscando…',
  failed: 'No se pudieron cargar los dispositivos o los sitios.',
  synonyms: spanishSynonyms,
};

export const searchTexts = computed(() => ({ en, es })[language.value]);
