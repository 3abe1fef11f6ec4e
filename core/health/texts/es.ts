import type { FormulaInput } from '../../detection/formula/program.ts';
import { DEFECT_WORDS } from '../../seismic-formats/unusable-entry.ts';
import { CLOCK_SKEW_WARNING_MS } from '../../telemetry/clock-offset.ts';
import { allowableAddressOf, isPrivateAddressFailure } from '../address-failure.ts';
import { isClockFailure } from '../clock-failure.ts';
import type {
  FeedOutage,
  LockedOutDevices,
  OfflineCauses,
  RouteExclusion,
  TruncatedDeviceList,
  QuorumVoteCount,
} from '../finding.ts';
import {
  formatMegabytes,
  formatRepairCommand,
  formatResumeCommand,
  formatSeconds,
  formatLocalMinute,
  formatUtcMinute,
  formatTruncatedList,
  isThrottled,
  MAX_LISTED_RULES,
  type FindingTranslations,
  type FindingTextContext,
} from './catalogue.ts';
import { spanishPartTexts } from './parts.ts';

const REPAIR_NEEDS_ALL_ZONES = 'pida a un operador de todas las zonas que corrija este límite';

const list = (items: readonly (string | number)[], total?: number, limit?: number): string =>
  formatTruncatedList(items, (count) => `y ${count} más`, total, limit);
const names = ({ names: some, total }: TruncatedDeviceList): string => list(some, total);
const inputOf = ({ name, metric }: FormulaInput): string => `${metric} (entrada ${name})`;
const count = (total: number, one: string, many = `${one}s`): string => `${total} ${total === 1 ? one : many}`;
function repair(failure: string): string {
  if (allowableAddressOf(failure) !== undefined) return 'permita la dirección';
  return isPrivateAddressFailure(failure)
    ? 'permita la dirección en TELLTALE_NOTIFIER_ALLOWED_NETWORKS, reinicie Telltale'
    : 'repare el receptor';
}
const stationCount = ({ votes, needed }: QuorumVoteCount): string =>
  `${count(votes, 'estación apta', 'estaciones aptas')}${votes < needed ? ' de' : ','} ${needed} necesarias`;
function where(zones: readonly string[] | null): string {
  if (zones === null) return '';
  return zones.length === 0 ? ' fuera de toda zona' : ` en ${list(zones)}`;
}

function specificFixOf(failure: string): string | undefined {
  if (failure.endsWith('temporary-reduced-capacity'))
    return 'compruebe que Redis tiene memoria libre, que sus réplicas responden y que un worker va al día; ingest sí está en marcha';
  if (isClockFailure(failure))
    return 'corrija el reloj de cada servidor, por ejemplo con "timedatectl set-ntp true"; si están en hora, corrija los relojes de los dispositivos';
  if (failure.endsWith('nonce-too-old'))
    return 'espere: tras una restauración o una pérdida de datos de Redis, ingest rechaza lecturas durante medio minuto; si continúa, revise los relojes de los servidores';
  return undefined;
}

function zonePrefix(name: string | undefined, hasZones: boolean): string {
  if (name !== undefined) return `${name}: `;
  return hasZones ? 'fuera de toda zona: ' : '';
}

function effectOnDetection(isUndetected: boolean, delayS: number): string {
  if (isUndetected) return '; un terremoto allí podría no detectarse';
  return delayS >= 1 ? `; un terremoto allí se detecta hasta ${Math.round(delayS)} s más tarde` : '';
}

const noRouteFix = (isUntagged: boolean): string =>
  isUntagged
    ? 'etiquete esos dispositivos o añada una ruta para ellos'
    : 'añada una ruta para estas alertas, o cambie una ruta para que las incluya';

const fires = ({ subject, isTotal }: FindingTextContext): string =>
  `la regla ${subject} ${isTotal ? 'no puede activarse' : 'está limitada'}`;
const agrees = ({ subject, isTotal }: FindingTextContext): string =>
  `la regla ${subject} ${isTotal ? 'no puede alcanzar su quórum' : 'está limitada'}`;
const notifies = ({ subject, below }: FindingTextContext, verb = 'notificaría a nadie'): string =>
  `la regla ${subject} no ${verb}${below ? ` de valores inferiores a ${below}` : ''}`;
const lower = ({ setting, highest }: RouteExclusion): string =>
  `baje el ${setting} de una ruta a ${highest}, ${typeof highest === 'number' ? 'la mayor sacudida que esta comprobación supone allí' : 'o suba la gravedad de la regla'}`;
const ruleOrTrigger = ({ subject: rule, nameOfRule }: FindingTextContext, trigger: string | undefined): string =>
  trigger === undefined ? `la regla ${rule}` : `la regla de disparo ${nameOfRule(trigger)} de la regla ${rule}`;
/** An unsaved route has an empty id. */
const routeOf = (id: string): string => (id === '' ? 'esta ruta' : `la ruta ${id}`);
const reaches = ({ subject }: FindingTextContext): string => `${routeOf(subject)} no llega a nadie`;

const OWN_KEYS =
  'dé de alta el hardware de repuesto, emita una clave nueva en la página de cada dispositivo, o retírelo';
const renewKeys = ({ adoption, total }: LockedOutDevices): string =>
  `ejecute "${formatResumeCommand(adoption)}"${total > 1 ? ', y lo mismo para cada uno de los demás dispositivos con pasarela' : ''}: la pasarela crea entonces claves nuevas y envía su cola (no puede usar una clave emitida a mano)`;

const START_WORKER = 'inicie un worker: node dist/services/worker/main.js, o "telltale start" para todo';
const SEE_WORKERS = `revise los registros de los workers, o ${START_WORKER}`;
const CHECK_DEVICES =
  'revise su alimentación y su red, o configúrelos si son nuevos; la página de cada dispositivo muestra sus mensajes rechazados';
const offlineFix = ({ isExercise }: FindingTextContext): string =>
  isExercise
    ? `si son los dispositivos simulados, la demo está detenida: inicie sin --no-sim o ejecute "telltale demo remove"; si no, ${CHECK_DEVICES}`
    : CHECK_DEVICES;
const CHECK_DROPS =
  'revise el sensor en el lugar y corrija el sensor, su anuncio o su asignación de campos; "telltale devices show <dispositivo>" muestra los descartes';

function offlineCause({ discarded }: OfflineCauses, otherwise: string): string {
  if (discarded === undefined) return otherwise;
  const {
    total,
    names: [first],
    reason,
    silent,
  } = discarded;
  const heard = `la pasarela recibe mensajes de ${names(discarded)}, pero descarta los valores (${total > 1 ? `${first}: ` : ''}${reason})`;
  return silent.total === 0 ? heard : `${heard}; no llega nada de ${names(silent)}`;
}

function offlineCauseFix({ discarded }: OfflineCauses, context: FindingTextContext): string {
  if (discarded === undefined) return offlineFix(context);
  return discarded.silent.total === 0 ? CHECK_DROPS : `${CHECK_DROPS}; para los demás, ${CHECK_DEVICES}`;
}

const LINKS = {
  ingest: ['no se aceptan lecturas', 'inicie ingest o corrija TELLTALE_NOTIFIER_INGEST_URL'],
  worker: ['no se detecta nada', SEE_WORKERS],
  broadcaster: ['las apps no reciben alertas', 'inicie el broadcaster o corrija TELLTALE_NOTIFIER_BROADCASTER_URL'],
  notifier: [
    'no se notifica a nadie',
    'inicie o reinicie el notifier (node dist/services/notifier/main.js) y revise su registro',
  ],
} as const;

const STREAMS = {
  triggers: 'ningún worker evalúa las reglas de quórum: no se detectan terremotos',
  alerts: 'ningún worker guarda las alertas',
  registry: 'ningún worker procesa altas ni rotaciones de claves',
  security: 'ningún worker guarda los eventos de seguridad',
} as const;

const SHARED = { owner: 'propietario', site: 'sitio' } as const;

const SKIPS = {
  late: 'llegan demasiado tarde',
  out_of_order: 'llegan después de otras más recientes',
  same_time: 'repiten la hora de una anterior',
  wrong_unit: 'su unidad no corresponde',
  not_a_number: 'no son números ni booleanos',
  missing_axis: 'falta una de sus métricas',
} as const;

function describeFeedOutage(
  { feed, stations, rules = [], stopsDetection }: FeedOutage,
  { subject: gateway, nameOfRule }: FindingTextContext,
) {
  const silence = `no llega nada de ${stations === 1 ? '1 estación' : `${stations} estaciones`}`;
  const causes = [
    feed === null
      ? `está conectada, pero ${silence}`
      : `el centro de datos en ${feed.address} no responde como se espera${feed.error === null ? '' : ` (${feed.error})`}`,
    ...(feed !== null && stations > 0 ? [silence] : []),
    ...(rules.length > 0
      ? [`reglas que no pueden activarse: ${list(rules.map(nameOfRule), rules.length, MAX_LISTED_RULES)}`]
      : []),
  ];
  return [
    `${stopsDetection ? 'ahora no se pueden detectar sismos: ' : ''}la pasarela ${gateway} no recibe datos de una fuente`,
    causes.join('; '),
    'la pasarela reintenta por sí sola. Si esto dura, vea su página y los avisos de servicio del centro de datos',
  ] as const;
}

export const spanishFindingTexts: FindingTranslations = {
  'redis-down': () => [
    'Redis está caído',
    'Redis no responde: no se aceptan lecturas ni se emiten alertas',
    'inícielo o corrija REDIS_URL',
  ],
  'database-down': () => [
    'la base de datos está caída',
    'PostgreSQL no responde: mientras Redis funcione y tenga espacio, guarda las lecturas, y las alertas y notificaciones continúan',
    'iníciela o corrija DATABASE_URL; si es la base de datos integrada, revise la carga del equipo o reinicie Telltale',
  ],
  'database-unwritable': ({ reason }) => [
    'la base de datos no guarda nada',
    `PostgreSQL rechaza la escritura: ${reason}`,
    'libere espacio en disco o permita la escritura; mientras tanto, las lecturas y el historial esperan en Redis',
  ],
  'broker-down': ({ failure }) => [
    'las lecturas enviadas por MQTT no llegan',
    `la ingesta no puede conectarse al bróker MQTT: ${failure}`,
    'inicie o reinicie el bróker, o corrija MQTT_URL; no afecta a los dispositivos que envían por HTTP',
  ],
  'link-broken': ({ link, failure }) => [
    LINKS[link][0],
    `la lectura de prueba se detiene en ${link}: ${failure}`,
    specificFixOf(failure) ?? LINKS[link][1],
  ],
  'not-probed': () => [
    'el trayecto de las alertas no se ha comprobado',
    'ningún notifier ha enviado aún una lectura de prueba',
    'inicie el notifier (node dist/services/notifier/main.js) o espere su primera comprobación',
  ],
  'probe-partial': () => [
    'el trayecto de las alertas no se ha comprobado',
    'el notifier no envía su lectura de prueba: no tiene la URL de ingest o no puede cargar su clave de PostgreSQL',
    'si PostgreSQL está caído, inícielo; si no, defina TELLTALE_NOTIFIER_INGEST_URL y dé a todos los notifiers el mismo TELLTALE_API_KEY_RING',
  ],
  'no-worker': () => [
    'no se detecta nada',
    'no hay ningún worker en marcha: no se guarda nada ni se emiten alertas',
    START_WORKER,
  ],
  'shards-unowned': ({ shards }) => [
    'algunos dispositivos no se evalúan',
    `ningún worker atiende los shards ${shards.join(', ')}`,
    SEE_WORKERS,
  ],
  'stream-unowned': ({ stream }) => ['una tarea del worker está detenida', STREAMS[stream], SEE_WORKERS],
  'detection-behind': ({ ageS }) => [
    'las alertas se retrasan',
    `las reglas van ${Math.round(ageS)} s por detrás de las lecturas`,
    'inicie otro worker, reduzca lo que envían los dispositivos o busque reglas costosas',
  ],
  'storing-behind': ({ ageS, entries }) => [
    'el almacenamiento va retrasado',
    `${count(entries, 'mensaje')} sin guardar, el más antiguo desde hace ${Math.round(ageS)} s`,
    'inicie un worker si no hay ninguno y mire en su registro por qué la base de datos no los acepta; nada se pierde mientras Redis los conserve',
  ],
  'alerts-unstored': ({ ageS }) => [
    'el historial de alertas va retrasado',
    `una alerta lleva ${Math.round(ageS)} s sin guardarse`,
    'revise el espacio en disco de la base de datos y el registro del worker',
  ],
  'notifier-behind': ({ ageS }) => [
    'las notificaciones están atascadas',
    `una alerta lleva ${Math.round(ageS)} s esperando al notifier`,
    LINKS.notifier[1],
  ],
  'deliveries-stuck': ({ count: waiting }) => [
    'las notificaciones están atascadas',
    `${count(waiting, 'mensaje espera', 'mensajes esperan')} a un notifier`,
    LINKS.notifier[1],
  ],
  'routing-unknown': () => [
    'las notificaciones no se han comprobado',
    'no se pueden leer las rutas ni los canales',
    'inicie PostgreSQL',
  ],
  'disk-low': ({ freeBytes, daysLeft }) => [
    daysLeft === undefined ? 'el disco está casi lleno' : 'el disco se está llenando',
    `al disco de la base de datos le quedan ${formatMegabytes(freeBytes)}${daysLeft === undefined ? '' : `, menos de ${count(Math.floor(daysLeft) + 1, 'día')} a este ritmo`}; Telltale se detiene cuando se llena`,
    'libere o añada espacio; si es la base de datos lo que lo llena, fije o acorte un periodo de retención; "telltale retention" muestra el tamaño de cada tabla',
  ],
  'backup-failed': ({ failure, lastMs }) => [
    'la última copia de seguridad falló',
    `${failure}; ${lastMs === undefined ? 'ninguna copia programada se ha completado' : `la última correcta es del ${formatUtcMinute(lastMs)}`}`,
    'corrija la causa y vuelva a ejecutar la copia programada',
  ],
  'report-unsent': ({ failure }) => [
    'no se envió un informe programado',
    failure,
    'revise la programación en Dispositivos, Registros; para cambiar sus destinatarios, créela de nuevo',
  ],
  'backup-stale': ({ lastMs }) => [
    'la copia de seguridad está atrasada',
    lastMs === undefined
      ? 'ninguna copia programada ha terminado'
      : `la última copia programada es del ${formatUtcMinute(lastMs)}`,
    'compruebe que el servicio, el temporizador o el CronJob de las copias funciona y revise su registro',
  ],
  'backup-unscheduled': () => [
    'no hay copias de seguridad programadas',
    'esta instalación tiene dispositivos reales, pero no consta ninguna copia programada',
    'programe una copia y ejecútela una vez (docs/backup.md); si hace copias por otros medios, ejecute "telltale backup --every off"',
  ],
  'backup-nightly': ({ folder, hours, isOnSameDisk }) => [
    `la última copia de seguridad es de hace ${hours < 1 ? 'menos de una hora' : count(hours, 'hora', 'horas')}`,
    `está en ${folder}${isOnSameDisk ? ', en el mismo disco que los datos, y se perdería con ese disco' : ''}`,
    isOnSameDisk
      ? 'indique en TELLTALE_DEV_BACKUP_DIR una carpeta de otro disco y compruebe que está montado, o lleve las copias a otra máquina'
      : 'no hace falta hacer nada',
  ],
  'backup-nightly-missed': ({ failure, lastMs }) => [
    failure === undefined ? 'la copia nocturna está atrasada' : 'la copia nocturna está fallando',
    [failure, lastMs === undefined ? undefined : `la última correcta es del ${formatUtcMinute(lastMs)}`]
      .filter(Boolean)
      .join('; '),
    'revise la carpeta de las copias y su disco, o cambie TELLTALE_DEV_BACKUP_DIR; Telltale lo sigue intentando por sí solo',
  ],
  'retention-paused': ({ trustedMs, nowMs }) => [
    'no se borran datos antiguos hasta que confirme la fecha',
    `la retención se aplicó por última vez el ${formatUtcMinute(trustedMs)} y la fecha del servidor es ahora ${formatUtcMinute(nowMs)}: Telltale estuvo parado varios días o el reloj ha dado un salto`,
    'si esa fecha es incorrecta, corríjala; si es correcta, ejecute "telltale retention resume"',
  ],
  'packing-failed': ({ failure }) => [
    'las lecturas antiguas no se están compactando',
    `${failure}; no se pierde ninguna lectura, pero la base de datos crece más rápido`,
    'corrija la causa, que figura en el registro del worker; se reintenta cada dos minutos',
  ],
  'catalogue-cut-off': ({ source }) => [
    'pueden faltar sismos en el historial de avisos',
    `la última respuesta de ${source} llegó cortada; los avisos no se ven afectados`,
    'se consulta de nuevo cada cinco minutos; si persiste, elija otro catálogo en Alertas, Historial de avisos',
  ],
  'catalogue-entries-unusable': ({ source, count, defects }) => [
    'el historial de avisos omite entradas de su catálogo',
    `${count === 1 ? 'no se puede usar 1 entrada' : `no se pueden usar ${count} entradas`} de ${source} (${defects.map((defect) => DEFECT_WORDS.es[defect]).join(', ')}), así que un sismo no detectado puede quedar sin contar; los avisos no se ven afectados`,
    'vea cuáles en Alertas, Historial de avisos; si el catálogo no las corrige, avise a su operador o elija otro',
  ],
  'machine-loss-survivable': ({ machines }) => [
    'la instalación resistiría la pérdida de cualquier máquina',
    `los servicios funcionan en ${list(machines)}, y Redis y PostgreSQL tienen réplicas suficientes`,
    'no hace falta hacer nada',
  ],
  'machine-loss-services': ({ services }) => [
    'perder una máquina podría detener un servicio',
    `menos de dos máquinas ejecutan ${services.join(', ')}`,
    'inicie cada servicio en al menos dos máquinas, cada una con su propio TELLTALE_MACHINE',
  ],
  'machine-loss-redis-single': () => [
    'perder la máquina de Redis detendría todas las alertas',
    'REDIS_URL nombra un solo servidor, que solo podría sustituir un proveedor que traslade esa dirección',
    'ejecute Redis con Sentinel en tres máquinas (docs/three-machines.md)',
  ],
  'machine-loss-redis-election': ({ left, needed, isCluster }) => [
    'Redis no podría elegir otro maestro tras perder una máquina',
    `${isCluster ? 'maestros' : 'procesos Sentinel'} necesarios para una elección: ${needed}; quedarían: ${left}`,
    isCluster
      ? 'mantenga un maestro en cada una de tres máquinas: ejecute CLUSTER FAILOVER en una réplica para mover uno'
      : 'ejecute un Sentinel en cada una de tres máquinas y nómbrelos todos en REDIS_URL',
  ],
  'machine-loss-redis-replicas': ({ left, needed }) => [
    'Redis tendría muy pocas réplicas tras perder una máquina',
    `una escritura segura necesita ${needed} servidores, contando el maestro; quedarían: ${left}`,
    `dé a cada maestro ${needed} réplicas en marcha, cada una en su propia máquina`,
  ],
  'machine-loss-redis-asynchronous': () => [
    'un cambio de maestro de Redis podría perder lecturas confirmadas y alertas',
    'un proceso ingest o worker no espera a ninguna réplica',
    'quite el valor 0 de TELLTALE_INGEST_WAIT_REPLICAS y TELLTALE_WORKER_WAIT_REPLICAS, o ponga ambos a 1',
  ],
  'machine-loss-standbys': ({ left, needed }) => [
    'PostgreSQL tendría muy pocos servidores tras perder una máquina',
    `una transacción segura necesita ${needed} servidores, contando el primario; quedarían: ${left}`,
    `ejecute ${needed} réplicas en streaming, cada una en su propia máquina (docs/three-machines.md)`,
  ],
  'machine-loss-standbys-hidden': () => [
    'no se pueden comprobar las réplicas de PostgreSQL',
    'el rol de DATABASE_URL no puede ver su estado ni su dirección',
    'como superusuario, ejecute "GRANT pg_read_all_stats TO <rol>"',
  ],
  'machine-loss-database-asynchronous': () => [
    'un cambio de primario de PostgreSQL podría perder lecturas guardadas',
    'las transacciones no esperan a ninguna réplica',
    'defina synchronous_standby_names (en Patroni, synchronous_mode) y deje synchronous_commit en on',
  ],
  'machine-loss-database-url': () => [
    'los servicios podrían no encontrar un nuevo primario de PostgreSQL',
    'DATABASE_URL nombra un solo servidor',
    'nómbrelos todos, como en postgres://usuario@a,b,c/telltale, salvo que esa dirección siga al primario',
  ],
  'api-down': () => [
    'la API no está en marcha',
    'ningún proceso de la API informa a Redis: las alertas se siguen enviando, pero la consola y los enlaces de confirmación no funcionan',
    'iníciela (node dist/services/api/main.js) y revise su registro',
  ],
  'part-restarted': (restart) => [
    `${restart.isFailing === true ? 'sigue fallando' : 'se reinició'} ${spanishPartTexts.names[restart.part]}`,
    `se detuvo ${spanishPartTexts.describeExit(restart)} el ${formatUtcMinute(restart.atMs)}${restart.count > 1 && restart.isFailing !== true ? `, y se ha reiniciado ${restart.count} veces en 24 horas` : ''}`,
    spanishPartTexts.describeFix(restart),
  ],
  'replies-failing': ({ name, failure }) => [
    `el botón Reconocer de ${name} no funciona`,
    failure,
    'pruebe el canal, que indica qué necesita su proveedor. Mientras tanto, reconozca las alertas en la consola',
  ],
  'ntfy-quota-low': ({ hosts }) => [
    `la cuota diaria de ${hosts.join(', ')} se está agotando`,
    'lo que queda se reserva para alertas nuevas: ntfy no recibe recordatorios ni confirmaciones hasta la medianoche UTC',
    'reconozca las alertas activas, espacie los recordatorios, o use un plan de pago o un servidor ntfy con más cuota',
  ],
  'push-service-failing': ({ service, failure }) => [
    `algunos residentes no reciben notificaciones push (${service})`,
    `los últimos envíos por este servicio push fallaron todos: ${failure}`,
    'si no responde, revise el cortafuegos y el servidor de nombres; si rechaza, revise el reloj y que TELLTALE_API_PUBLIC_URL sea una URL https:// pública; luego envíe una prueba desde la página pública en un navegador que lo use',
  ],
  'resident-push-failing': ({ failure }) => [
    'los residentes no reciben notificaciones push',
    `los últimos envíos fallaron todos: ${failure}`,
    'compruebe que el notificador llega a los servicios push y envíe una prueba desde la página pública',
  ],
  'subscriber-without-token': ({ address }) => [
    'un programa no recibe más alertas que las de sismos',
    `un cliente en ${address} pidió otras alertas sin token en los últimos 15 minutos`,
    'si es suyo, dele un token de "telltale token --ttl 365d"; si solo quiere sismos, filtre por el tipo quorum',
  ],
  'no-heartbeat': () => [
    'nadie recibe un aviso si Telltale se detiene',
    'falta TELLTALE_NOTIFIER_HEARTBEAT_URL, y ningún canal de ntfy tiene un aviso de parada que funcione',
    'configure una URL de latido, o active «Avisar si Telltale se detiene» en un canal de ntfy; mejor ambos (docs/monitoring.md)',
  ],
  'switch-failing': ({ name, failure }) => [
    `el aviso de parada de ${name} no funciona`,
    failure,
    'corrija el canal o su servidor, o desactive el aviso',
  ],
  'switch-private': ({ name }) => [
    `el aviso de parada de ${name} puede fallar en un apagón`,
    'su servidor ntfy tiene una dirección privada, así que probablemente comparte alimentación e internet con Telltale',
    'use un servidor ntfy en otro lugar, o configure también TELLTALE_NOTIFIER_HEARTBEAT_URL',
  ],
  'notices-unreachable': () => [
    'los avisos de estado no llegan a nadie',
    'si Telltale no puede emitir o enviar alertas, no se avisa a ningún administrador: ningún canal lleva los avisos a nadie',
    'active los avisos de estado en un canal, como ntfy; para correo o push web, añada su dirección o su navegador en su perfil',
  ],

  'no-rule': () => [
    'aún no hay reglas para alertas reales',
    'las lecturas se guardan, pero ningún límite ni regla emite alertas reales',
    'para recibir alertas, abra un valor y fije un límite, o añada una regla en Alertas, Reglas o con "telltale rules apply"',
  ],
  'rule-unreadable': (_, context) => [
    fires(context),
    'esta versión no puede leerla y no la evalúa',
    'corríjala y ejecute "telltale rules apply"',
  ],
  'rule-off-schedule': ({ trigger }, context) => [
    `${ruleOrTrigger(context, trigger)} está fuera de su horario`,
    'no emite alertas hasta que empiece su horario',
    'amplíe el horario si no es intencionado',
  ],
  'devices-muted': (facts, context) => [
    `${fires(context)} por un silencio o un horario`,
    `las lecturas de ${names(facts)} se ignoran mientras la regla que las lee esté silenciada o fuera de su horario`,
    'quite el silencio de esa regla, o amplíe su horario, si no es intencionado',
  ],
  'keys-invalid': (facts, context) => [
    fires(context),
    `${names(facts)} no ${facts.total === 1 ? 'puede' : 'pueden'} enviar: falta una clave de firma o una clave de API válida`,
    facts.adoption === undefined
      ? OWN_KEYS
      : `${renewKeys(facts)}${facts.hasOwnKeys === true ? `; para un dispositivo sin pasarela, ${OWN_KEYS}` : ''}`,
  ],
  'readings-refused': (facts, context) => [
    fires(context),
    `ingest rechaza las lecturas de ${names(facts)} (${facts.adoption?.refusal}), que se quedan en la cola de la pasarela`,
    isThrottled(facts)
      ? 'consulte los mensajes rechazados en la página de cada dispositivo; la pasarela sigue intentándolo'
      : renewKeys(facts),
  ],
  'value-dropped': ({ lost, ...facts }, context) => {
    const why = `${facts.total > 1 ? `${facts.names[0]}: ` : ''}${facts.reason}`;
    if (lost === undefined)
      return [
        fires(context),
        `se descartó el último valor de ${names(facts)}, así que puede perderse una alarma (${why})`,
        CHECK_DROPS,
      ];
    const what = lost.length > 0 ? `un mensaje con ${list(lost)}` : 'un mensaje';
    return [
      `la regla ${context.subject} ha perdido lecturas`,
      `se rechazó por completo ${what} de ${names(facts)}, así que puede perderse una alarma (${why})`,
      'corrija lo que envía el dispositivo: un registro no válido hace que se rechace todo el mensaje; "telltale devices show <dispositivo>" muestra los rechazos',
    ];
  },
  'readings-too-rare': (facts, context) => [
    fires(context),
    facts.field === 'over_s'
      ? `entre las lecturas de ${names(facts)} pasan hasta ${formatSeconds(facts.intervalS)}, así que la tasa se promedia en ese tiempo y puede pasar por alto un cambio dentro de over_s`
      : `entre las lecturas de ${names(facts)} pasan hasta ${formatSeconds(facts.intervalS)}, y ${facts.field} admite como máximo ${formatSeconds(facts.maxS)}`,
    `suba ${facts.field} por encima del tiempo entre lecturas, o haga que los dispositivos informen más a menudo`,
  ],
  'duration-long': ({ seconds }, { subject }) => [
    `la regla ${subject} ignora lo que dura menos de ${Math.floor(seconds / 3600)} h`,
    `su espera es de ${seconds} segundos`,
    'acórtela o, si es intencionado, use una regla por límite',
  ],
  'duration-unmeasured': (facts, context) => [
    fires(context),
    `la regla que lee ${names(facts)} necesita otra lectura tras su espera, y no han llegado informes periódicos`,
    'ponga a 0 la espera de la regla (duration_s), o haga que los dispositivos repitan su estado periódicamente',
  ],
  'unit-unspecified': ({ rule, metric, sent, stored, input }, { nameOfRule }) =>
    input === undefined
      ? [
          `los límites de la regla ${nameOfRule(rule)} pueden estar en otra unidad`,
          `${metric} se envía en ${sent}, y sin unidad los límites están en ${stored}`,
          `elija la unidad en la regla ("unit": "${sent}", o "${stored}" si es lo que quiere)`,
        ]
      : [
          `la entrada ${input} de la regla ${nameOfRule(rule)} puede estar en otra unidad`,
          `${metric} se envía en ${sent}, y sin unidad la fórmula recibe el valor en ${stored}`,
          `elija la unidad de la entrada ("unit": "${sent}", o "${stored}" si es lo que quiere)`,
        ],
  'unit-unspecified-floor': ({ rule, metric, sent, stored }, { nameOfRule }) => [
    `el ruido mínimo de la regla ${nameOfRule(rule)} puede estar en otra unidad`,
    `${metric} se envía en ${sent}, y sin unidad noise_floor está en ${stored}`,
    `elija la unidad en la regla ("unit": "${sent}", o "${stored}" si es lo que quiere)`,
  ],
  'rule-muted': ({ until, trigger, timeZone }, context) => [
    `${ruleOrTrigger(context, trigger)} está silenciada`,
    `no emite alertas hasta ${formatLocalMinute(until, timeZone)}`,
    'quite el silencio si no es intencionado',
  ],
  'zone-missing': ({ zone }, context) => [
    fires(context),
    `su zona ${zone} no existe`,
    'importe la zona o corrija la regla',
  ],
  'no-devices': ({ metrics }, context) =>
    metrics.length === 0
      ? [
          fires(context),
          'ningún dispositivo activo de su ámbito ha enviado un mensaje',
          'corrija su ámbito, añada un dispositivo o desactívela',
        ]
      : [
          fires(context),
          `ningún dispositivo activo de su ámbito ha enviado ${metrics.length === 1 ? 'la métrica' : 'las métricas'} ${list(metrics.map((name) => `"${name}"`))}`,
          'compare los nombres de las métricas en la página del dispositivo con la regla, corrija su ámbito, añada un dispositivo o desactívela',
        ],
  'only-simulated': (_, context) => [
    fires(context),
    'solo la alimentan dispositivos de simulacro o de prueba, que no emiten alertas reales',
    'añada dispositivos reales o dé a estos el estado Actual',
  ],
  'unit-mismatch': (facts, context) => [
    fires(context),
    `las lecturas de ${names(facts)} no se pueden convertir a ${facts.unit} y se ignoran`,
    'elija otra unidad en la regla; si la métrica tiene una unidad equivocada, corríjala con "telltale devices correct-unit"',
  ],
  'readings-skipped': (facts, context) => [
    fires(context),
    `omite las lecturas de ${names(facts)}: ${SKIPS[facts.reason]}`,
    'la página de cada dispositivo muestra lo omitido; corrija lo que envía o la regla',
  ],
  'devices-offline': (facts, context) => [
    fires(context),
    offlineCause(facts, `todos sus dispositivos están sin conexión: ${names(facts)}`),
    offlineCauseFix(facts, context),
  ],
  'metric-missing': (facts, context) => [
    facts.isWaiting === true ? `la regla ${context.subject} espera una primera lectura` : fires(context),
    `${names(facts)} nunca ${facts.total === 1 ? 'ha' : 'han'} enviado ${list(facts.metrics)}`,
    facts.isWaiting === true
      ? 'conecte el dispositivo'
      : 'compare los nombres de las métricas en la página de cada dispositivo con la regla, o saque el dispositivo de su ámbito',
  ],
  'metric-overdue': (facts, context) => [
    fires(context),
    `${names(facts)} ${facts.total === 1 ? 'sigue en línea pero dejó' : 'siguen en línea pero dejaron'} de enviar ${list(facts.metrics)}`,
    'revise el sensor y su cableado; la página de cada dispositivo muestra desde hace cuánto',
  ],
  'tag-mismatch': (facts, { subject }) => [
    `la regla ${subject} no vigila ${names(facts)}`,
    `las etiquetas distinguen mayúsculas: la regla selecciona ${list(facts.tags)}, pero ${facts.total === 1 ? 'el dispositivo tiene' : 'los dispositivos tienen'} ${list(facts.found)}`,
    'corrija la etiqueta en la página Dispositivos, o añada esa variante a la regla',
  ],
  'alert-suppressed': (facts, { subject }) => [
    `la regla ${subject} no emite una alerta nueva para ${names(facts)}`,
    'la alerta se canceló, pero su condición se sigue cumpliendo',
    'revise el dispositivo; la regla solo vuelve a alertar cuando la condición termina y se repite',
  ],
  'probe-hidden': (facts, { subject }) => [
    `la regla ${subject} no detecta un sensor averiado de ${names(facts)}`,
    'una métrica activa oculta a la que falla',
    'active "Vigilar cada métrica por separado" (per_metric) en la regla',
  ],
  'probes-share-alert': (facts, { subject }) => [
    `la regla ${subject} tiene una sola alerta para varios sensores de ${names(facts)}`,
    'mientras está activa, no se avisa si otro sensor sale del rango',
    'cree una regla para cada sensor',
  ],
  'already-silent': (facts, { subject }) => [
    `la regla ${subject} no emite alertas para ${names(facts)}`,
    `${facts.total === 1 ? 'el dispositivo está' : 'los dispositivos están'} sin conexión, y la regla solo vigila un dispositivo tras recibir una lectura suya`,
    CHECK_DEVICES,
  ],
  'test-devices': (facts, context) => [
    fires(context),
    `no emite alertas reales para ${names(facts)}, cuyo estado es Test`,
    'cuando termine la prueba, edite el dispositivo y cambie su modo de alerta a Real, o ejecute "telltale devices describe <device> --status Actual"',
  ],
  'devices-in-maintenance': (facts) => [
    `${count(facts.total, 'dispositivo')} en mantenimiento`,
    `no se emiten alertas para ${names(facts)}`,
    'el mantenimiento termina a la hora prevista; puede terminarlo antes en la página del dispositivo',
  ],
  'devices-disabled': (facts, context) => [
    fires(context),
    `no vigila ${names(facts)}, que ${facts.total === 1 ? 'está desactivado' : 'están desactivados'}`,
    'actívelo en su página, o retírelo allí si ya no se usará ("telltale devices enable" o "retire"); si su pasarela se revocó, reanúdelo en una nueva',
  ],
  'limit-unreachable': (facts, context) => [
    fires(context),
    `las lecturas de ${names(facts)} son verdadero (1) o falso (0), y ninguna rebasa el límite ${facts.limit}`,
    'elija en la regla el operador "es verdadero" o "es falso", o ponga "limit" y "clear_limit" en 0.5',
  ],
  'limit-wrong-unit': (facts, { subject }) => [
    `el límite ${subject} puede estar en otra unidad`,
    `es ${facts.limit}, y el valor habitual es ${facts.value} (${names(facts)})`,
    facts.repairs.map((each) => `si quería decir ${each.limit}, ejecute "${formatRepairCommand(each)}"`).join('; ') ||
      REPAIR_NEEDS_ALL_ZONES,
  ],
  'limit-far': ({ limit, value, ...devices }, { subject }) => [
    `el límite ${subject} está lejos de todas las lecturas`,
    value === undefined
      ? `los valores de este tipo no cruzan ${limit}`
      : `es ${limit}, y la lectura reciente más cercana es ${value} (${names(devices)})`,
    'revise su número y su unidad, y si hay un error, corríjalo con "telltale limits set"',
  ],
  'limit-cannot-end': ({ recovery, value, repairs, ...devices }, { subject }) => [
    `una alerta del límite ${subject} podría no terminar nunca, y ocultaría la siguiente`,
    `solo termina en ${recovery}, ${value === undefined ? 'lo cual es imposible' : `y el valor habitual es ${value} (${names(devices)})`}`,
    repairs.length === 0
      ? REPAIR_NEEDS_ALL_ZONES
      : `guarde el límite de nuevo con un margen menor: "${repairs.map(formatRepairCommand).join()}"`,
  ],
  'formula-input-unsent': ({ inputs }, context) => [
    fires(context),
    inputs.map((each) => `${names(each)} nunca ${each.total === 1 ? 'ha' : 'han'} enviado ${inputOf(each)}`).join('; '),
    'compare los nombres de las métricas en la página de cada dispositivo con las entradas, o limite el ámbito de la regla a los dispositivos que las envían todas',
  ],
  'formula-input-missing': ({ inputs }, context) => [
    fires(context),
    inputs.map((each) => `no tiene ningún valor de ${inputOf(each)} de ${names(each)}`).join('; '),
    'haga que cada dispositivo lo envíe de nuevo, como número o booleano: los valores anteriores pueden no contar tras una actualización, una restauración o un cambio de hardware',
  ],
  'formula-input-expired': ({ inputs }, context) => [
    fires(context),
    inputs
      .map(
        (each) =>
          `el valor de ${inputOf(each)} de ${names(each)} tiene más de ${formatSeconds(each.maxAgeUs / 1e6)} de antigüedad`,
      )
      .join('; '),
    'revise el dispositivo y su sensor, o aumente la antigüedad máxima de la entrada (max_age_s)',
  ],
  'formula-input-unit': ({ inputs }, context) => [
    fires(context),
    inputs
      .map((each) => `el valor de ${inputOf(each)} de ${names(each)} no se puede convertir a ${each.unit}`)
      .join('; '),
    'corrija la unidad de la entrada, o la de la métrica con "telltale devices correct-unit"',
  ],
  'formula-undefined': (facts, context) => [
    fires(context),
    `su fórmula no tiene resultado para ${names(facts)}, como tras una división por cero (${facts.names[0]}: ${facts.values.join(', ')})`,
    'revise esas lecturas o, si son normales, dé a la fórmula un resultado para ellas, como en b == 0 ? 0 : a / b',
  ],
  'formula-old-worker': (facts, context) => [
    fires(context),
    `las últimas lecturas de ${names(facts)} fueron a un worker de una versión anterior, que ignora las fórmulas`,
    'actualice todos los workers',
  ],
  'trigger-missing': ({ triggers }, context) => [
    fires(context),
    `su regla de activación ${list(triggers.map(context.nameOfRule))} no existe, está desactivada o no emite activaciones`,
    'cree o active esa regla con "emits": "trigger", o corrija "triggers"',
  ],
  'too-few-sensors': (facts, context) => [
    agrees(context),
    `faltan sensores: ${stationCount(facts)}${facts.unplaced > 0 ? `, y ${count(facts.unplaced, 'dispositivo')} sin ubicación` : ''}`,
    facts.unplaced > 0 ? 'asigne una ubicación a cada sensor' : 'añada sensores o reduzca k',
  ],
  'shared-votes': (facts, context) => [
    agrees(context),
    `${facts.devices} dispositivos comparten ${facts.shared === 'both' ? 'propietarios y sitios' : count(facts.votes, SHARED[facts.shared])}: ${stationCount(facts)}`,
    'cada propietario y cada sitio cuenta como una estación: deje el campo vacío en los sensores que considere independientes',
  ],
  'gateway-votes': ({ devices, gateways, votes, needed }, context) => [
    agrees(context),
    `${devices} dispositivos comparten ${gateways.length === 1 ? 'una pasarela que no es' : `${gateways.length} pasarelas que no son`} de confianza (${list(gateways)}): ${count(votes, 'voto')} de los ${needed} necesarios`,
    'añada sensores que firmen por sí mismos o que usen otras pasarelas; o, si su red es segura, pida a un administrador que marque la pasarela como de confianza',
  ],
  'gateway-offline': ({ sensors, rules = [] }, { subject, nameOfRule }) => [
    `la pasarela ${subject} está sin conexión`,
    `no llega nada de ${sensors === 1 ? 'su sensor' : `sus ${sensors} sensores`}${rules.length > 0 ? `; reglas que no pueden activarse: ${list(rules.map(nameOfRule), rules.length, MAX_LISTED_RULES)}` : ''}`,
    'revise su alimentación, su red y su registro; si solo ha perdido el enlace, guarda las lecturas y las envía después',
  ],
  'gateway-revoked': (facts, { subject }) => [
    `${count(facts.total, 'sensor', 'sensores')} de la pasarela revocada ${subject} sin poder enviar`,
    `ninguna pasarela firma por ${names(facts)}`,
    'reanude cada sensor en una pasarela nueva, o retire su dispositivo',
  ],
  'gateway-not-delivering': ({ sensors, error }, { subject }) => [
    `la pasarela ${subject} no puede entregar lecturas`,
    `guarda en cola las lecturas de ${count(sensors, 'sensor', 'sensores')} e informa: ${error}`,
    'compruebe que la pasarela alcanza este servidor; si usa una dirección equivocada, corrija TELLTALE_API_INGEST_PUBLIC_URL',
  ],
  'gateway-input-down': (facts, context) => {
    if ('feed' in facts) return describeFeedOutage(facts, context);
    const { address, error, isRefused } = facts;
    return isRefused
      ? [
          `la pasarela ${context.subject} no recibe datos de todos sus sensores`,
          `${address} rechaza suscripciones que necesitan (${error})`,
          'permita que el usuario de la pasarela lea esos temas, y reinicie la pasarela',
        ]
      : [
          `la pasarela ${context.subject} no recibe datos de sus sensores`,
          `está desconectada de ${address}${error === null ? '' : ` (${error})`}`,
          'inicie el bróker, o corrija la dirección y las credenciales en el comando de la pasarela',
        ];
  },
  'gateway-outdated': ({ version }, { subject }) => [
    `la pasarela ${subject} usa la versión ${version}`,
    'no comunica las unidades que indican sus sensores, así que sus valores pueden mostrarse en otras',
    'actualice la pasarela',
  ],
  'gateway-queue-full': ({ percent }, { subject }) => [
    `la cola de la pasarela ${subject} está casi llena`,
    `está ocupada al ${percent} %; cuando se llene se descartarán lecturas`,
    'revise su conexión con ingest, o aumente el límite de su cola',
  ],
  'gateway-dropping': ({ readings }, { subject }) => [
    `la pasarela ${subject} está perdiendo lecturas`,
    `su cola se desbordó en la última hora; ${count(readings, 'lectura descartada', 'lecturas descartadas')} hasta ahora`,
    'revise su conexión con ingest, o aumente el límite de su cola',
  ],
  'metric-misnamed': ({ device, metric, detail, command, total }) => [
    `las reglas sobre ${detail} no vigilan el valor correcto de ${list([device], total)}`,
    `${device} lo guarda como ${metric}, el nombre que tenía al adoptarse`,
    `para cambiarle el nombre, ejecute: ${command}`,
  ],
  'metric-unit-ignored': ({ device, metric, detail, command, total }) => [
    `una métrica de ${list([device], total)} no se lee en su unidad`,
    `${metric} de ${device} conserva la unidad que tenía al adoptarse, aunque sus mensajes indican ${detail}`,
    `si ${detail} es correcta, revise los límites de ${metric} y ejecute: ${command}`,
  ],
  'metric-by-position': ({ device, metric, detail, command, total }) => [
    `una lista de ${list([device], total)} se lee por posición`,
    `${metric} de ${device} recibe la entrada que ocupe ese lugar, aunque las entradas tienen identificador u hora`,
    `para leerlas según esos datos, pase sus reglas a los nuevos nombres, como ${detail}, y ejecute: ${command}`,
  ],
  'sensors-merged': ({ device, metric, detail, command, total }) => [
    `se guardan valores de otros sensores en ${list([device], total)}`,
    `${metric} de ${device} procede del sensor ${detail}, y las reglas sobre el nombre habitual no lo vigilan`,
    `para dar a ese sensor su propio dispositivo, ejecute: ${command}`,
  ],
  'metric-moved': ({ device, metric, detail, total }) => [
    `una métrica vigilada de ${list([device], total)} cambió de nombre, por lo que puede perderse una alarma`,
    `${device} envía ahora ${detail} en lugar de ${metric}, porque cambió una etiqueta`,
    'no ponga en las etiquetas datos que cambian, y aplique la regla a la métrica que el emisor tenga entonces',
  ],
  'metric-shared': ({ device, detail, total }) => [
    `varios sensores envían una métrica vigilada de ${list([device], total)}, por lo que puede perderse una alarma`,
    `en ${device}: ${detail}`,
    'dé a cada sensor su propia ruta, tema o identificador de dispositivo',
  ],
  'too-far-apart': (facts, context) => [
    agrees(context),
    `sus sensores están demasiado separados: ${stationCount(facts)} en ${facts.withinKm} km`,
    'aumente within_m, como en la plantilla para redes dispersas, o añada sensores intermedios',
  ],
  'voters-in-maintenance': (facts, context) => [
    agrees(context),
    `${stationCount(facts)}; en mantenimiento: ${names(facts)}`,
    'termine el mantenimiento de suficientes estaciones en la página Dispositivos',
  ],
  'voters-offline': (facts, context) => [
    agrees(context),
    `${stationCount(facts)}; sin conexión o con retraso: ${names(facts)}`,
    context.isExercise
      ? offlineFix(context)
      : `${CHECK_DEVICES}. Si una estación viene de una fuente, vea la página de su pasarela`,
  ],
  'voters-faulty': (facts, context) => [
    agrees(context),
    `${stationCount(facts)}; averiados o con lecturas inservibles: ${names(facts)}`,
    'la página de cada dispositivo muestra la avería; repare o sustituya el sensor',
  ],
  'voters-quarantined': (facts, context) => [
    agrees(context),
    `${stationCount(facts)}; en cuarentena por activaciones falsas: ${names(facts)}`,
    'instálelos lejos de vibraciones; la cuarentena termina cuando dejan de activarse',
  ],
  'voter-clocks': (facts, { subject, isTotal }) => [
    `la regla ${subject} ${isTotal ? 'pasaría por alto eventos' : 'está limitada'}`,
    `hay relojes que difieren del de la plataforma más de los ${Number(facts.toleranceS.toFixed(2))} s que admite: ${names(facts)}${facts.corrected ? `; se corrigen las activaciones de ${facts.corrected} de ellos` : ''}`,
    'ajústelos por NTP; "telltale devices clocks" muestra los desfases',
  ],
  'window-too-short': (facts, { subject }) => [
    `la regla ${subject} puede pasar por alto eventos`,
    `las lecturas de ${names(facts)} distan hasta ${formatSeconds(facts.intervalS)}, y window_s solo admite ${formatSeconds(facts.windowS)} entre votos`,
    'suba window_s por encima del tiempo entre lecturas, o haga que los dispositivos informen más a menudo',
  ],
  'voters-slow': (facts, { subject }) => [
    `la regla ${subject} avisaría demasiado tarde`,
    `su quórum necesita estaciones que envían solo cada ${formatSeconds(facts.intervalS)} o más: ${names(facts)}`,
    'haga que envíen un mensaje por segundo',
  ],
  'clocks-unknown': (_, { subject }) => [
    `la regla ${subject} no se ha comprobado`,
    'no se han medido los relojes de sus sensores',
    'espere a que se guarden sus próximas lecturas',
  ],
  'quorum-impaired': (_, context) => [
    agrees(context),
    'su red de sensores tiene un fallo',
    'consulte a un administrador global, que ve la causa',
  ],
  'zone-offline': ({ zone, hasZones, devices, offline, total, delayS, isUndetected, ...causes }, context) => [
    `${zonePrefix(zone?.name, hasZones)}${offline} de ${count(total, 'dispositivo')} sin conexión`,
    `${offlineCause(causes, `no llega nada de ${names({ names: devices.map(({ name }) => name), total: offline })}`)}${effectOnDetection(isUndetected, delayS ?? 0)}`,
    offlineCauseFix(causes, context),
  ],
  'battery-low': (facts) => [
    `${count(facts.total, 'dispositivo tiene', 'dispositivos tienen')} la batería baja`,
    `${names(facts)} ${facts.total === 1 ? 'puede' : 'pueden'} dejar de enviar pronto`,
    'cambie o cargue las baterías; la plantilla de regla "Batería baja" avisa de ello',
  ],
  'calibration-overdue': (facts) => [
    `${count(facts.total, 'sonda tiene', 'sondas tienen')} la calibración vencida`,
    `ha vencido la calibración de ${names(facts)}; se sigue aplicando la última corrección`,
    'haga calibrar cada sonda y registre la calibración en la página de su dispositivo',
  ],
  'calibration-large': (facts) => [
    'una calibración podría ocultar una desviación',
    `la corrección de ${names(facts)} es grande para sus límites`,
    'revísela y regístrela de nuevo, o cambie la sonda',
  ],
  'reboot-loop': (facts) => [
    `${count(facts.total, 'dispositivo se reinicia', 'dispositivos se reinician')} sin parar`,
    `${names(facts)} ${facts.total === 1 ? 'arrancó' : 'arrancaron'} al menos cuatro veces en una hora`,
    'vea la causa del último arranque en la página del dispositivo: revise la alimentación si fue baja tensión, y el firmware si fue un fallo',
  ],
  'clocks-off': ({ devices, total, isRejected }) => [
    isRejected ? 'se rechazan mensajes por su reloj' : 'hay relojes desajustados',
    `hay relojes con más de ${CLOCK_SKEW_WARNING_MS / 1000} s de desfase: ${list(
      devices.map(
        ({ name, behindMs }) =>
          `${name} ${Math.round(Math.abs(behindMs) / 1000)} s ${behindMs > 0 ? 'atrasado' : 'adelantado'}`,
      ),
      total,
    )}`,
    'ajústelos por NTP o con el server_time que responde ingest; "telltale devices clocks" los muestra todos',
  ],

  'no-channel': () => [
    'aún no hay ningún canal de notificación',
    'no se notificaría a nadie de una alerta',
    'añada un canal y una ruta en Notificaciones, o defina TELLTALE_NOTIFIER_STREAM_ONLY=true si solo apps y programas leen el flujo de alertas',
  ],
  'no-route': ({ severity, zones, untagged, exclusion }, context) => [
    notifies(context),
    `ninguna ruta activa coincide con sus alertas de gravedad ${severity}${where(zones)}${untagged === true ? ' sobre los dispositivos sin las etiquetas de las rutas' : ''}`,
    exclusion ? lower(exclusion) : noRouteFix(untagged === true),
  ],
  'no-recipient': ({ zones, exclusion }, context) => [
    notifies(context),
    `las rutas de sus alertas${where(zones)} no llegan a ningún destinatario`,
    exclusion
      ? lower(exclusion)
      : 'diríjalas a una cuenta activa con dirección válida y acceso a la zona, o a un canal con destino fijo',
  ],
  'channels-failing': ({ zones }, context) => [
    notifies(context),
    `fallan todos los canales de sus alertas${where(zones)}`,
    'repare el canal y añada a la ruta otro de respaldo',
  ],
  'level-unrouted': ({ severity, routed }, context) => [
    `${notifies(context, 'notificaría siempre')} por debajo de ${routed}`,
    `una gravedad mínima excluye sus alertas ${severity} de las rutas que siempre notifican`,
    'baje la gravedad de una ruta (min_severity), salvo que sea intencionado',
  ],
  'routes-closed': ({ hours }, context) => [
    `${notifies(context)} a ciertas horas`,
    `los horarios de sus rutas no cubren ${hours}`,
    'añada una ruta para esas horas, o haga la regla Minor si sus alertas pueden esperar',
  ],
  'summary-only': (_, context) => [
    notifies(context, 'avisaría a nadie a tiempo'),
    'sus rutas solo envían un resumen diario',
    'añada una ruta que notifique de inmediato, o haga la regla Minor',
  ],
  'route-unreadable': (_, context) => [
    reaches(context),
    'esta versión no puede leerla',
    'sustitúyala con "telltale routes set"',
  ],
  'route-no-channel': (_, context) => [
    reaches(context),
    'todos sus canales están desactivados',
    'active uno o elija otro canal',
  ],
  'route-no-audience': (_, context) => [
    reaches(context),
    'no indica destinatarios y sus canales no tienen destino fijo',
    'añádale personas o roles',
  ],
  'route-unreachable': (_, context) => [
    reaches(context),
    'cada destinatario está desactivado, se dio de baja, no tiene acceso a sus zonas o no tiene una dirección válida para sus canales',
    'asígneles zonas y un correo o una suscripción push en Ajustes, Personas',
  ],
  'route-unknown-rules': ({ rules, suggestion }, context) => [
    context.isTotal ? reaches(context) : `${routeOf(context.subject)} nombra una regla desconocida`,
    `no existe la regla ${list(rules)}${suggestion === undefined ? '' : `; ¿quiso decir ${suggestion}?`}`,
    'corrija las reglas de la ruta',
  ],
  'route-no-alerts': ({ rules, areTriggers }, { subject, nameOfRule }) => [
    `${routeOf(subject)} no recibe alertas`,
    areTriggers
      ? `solo selecciona reglas de disparo, que no emiten alertas: ${list(rules.map(nameOfRule))}`
      : `ninguna alerta de ${list(rules.map(nameOfRule))} pasa sus demás filtros y llega a un destinatario`,
    areTriggers
      ? 'seleccione la regla de quórum'
      : 'compare sus filtros, y las zonas de sus destinatarios y canales, con esas reglas',
  ],
  'route-names-triggers': ({ rules }, { subject, nameOfRule }) => [
    `${routeOf(subject)} pierde alertas`,
    `nombra reglas de disparo, que no emiten alertas, pero no sus reglas de quórum: ${list(rules.map(nameOfRule))}`,
    'nombre la regla de quórum en su lugar',
  ],
  'escalation-unreachable': ({ steps }, { subject }) => [
    `un escalado de ${routeOf(subject)} no llega a nadie`,
    `el paso ${list(steps)} no tiene ningún canal activo, o ningún destinatario con dirección válida y acceso a sus zonas`,
    'corrija los canales y destinatarios del paso, o déles una dirección en Ajustes, Personas',
  ],
  'escalation-gap': ({ zones }, { subject }) => [
    `algunas alertas de ${routeOf(subject)} no se escalan a nadie`,
    `ningún paso tiene un destinatario que pueda confirmar sus alertas${where(zones.length === 0 ? null : zones)}`,
    'añada un paso con alguien que tenga acceso a las zonas de los dispositivos',
  ],
  'escalation-unused': (_, { subject }) => [
    `${routeOf(subject)} nunca escala`,
    'una ruta que envía un resumen diario ignora sus pasos de escalado',
    'quite los pasos, o páselos a una ruta que notifique de inmediato',
  ],
  'accounts-exceed-routes': ({ handles }) => [
    'hay cuentas que ven más sitios de los que necesitan sus rutas de notificación',
    `puede que las cuentas ${handles.join(', ')} se crearan solo para recibir mensajes, pero quien lea su correo puede iniciar sesión`,
    'en Ajustes, Personas, limite el acceso de cada una a los sitios de sus rutas, guárdelo sin cambios para confirmarlo o desactive la cuenta; o ejecute "telltale accounts set <usuario> --follow-routes"',
  ],
  'accounts-lack-sites': ({ handles }) => [
    'hay personas que no reciben todas las alertas de sus rutas de notificación',
    `las rutas de ${handles.join(', ')} abarcan ahora dispositivos que estas cuentas no pueden ver`,
    'asigne un sitio a esos dispositivos; o, para dar a una cuenta todo lo que abarcan sus rutas, guarde su acceso en Ajustes, Personas, o ejecute "telltale accounts set <usuario> --follow-routes"',
  ],
  'address-rejected': ({ handles, failure }) => [
    `se rechazan los correos a ${list(handles)}`,
    failure,
    'corrija la dirección en Ajustes, Personas, o repare el buzón y envíele una prueba o un simulacro',
  ],
  'channel-failing': ({ name, failure, isDisabled }, { subject }) => [
    `el canal ${name} está fallando`,
    `el canal ${subject} no entrega nada: ${failure}`,
    isDisabled
      ? `${repair(failure)} y active el canal en la consola o con "telltale channels enable ${subject}"`
      : `${repair(failure)}, o corrija el canal en Notificaciones o con "telltale channels set ${subject} <file>"`,
  ],
};
