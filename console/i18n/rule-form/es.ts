import { plural } from '../plural.ts';
import type { RuleFormTexts } from './en.ts';

export const es: RuleFormTexts = {
  operators: {
    range: 'fuera de un rango',
    above: 'por encima',
    below: 'por debajo',
    beyond: 'valor absoluto por encima',
    isTrue: 'es verdadero',
    isFalse: 'es falso',
  },
  allDevices: 'Todos los dispositivos',
  anyTag: 'Cualquier etiqueta',
  metricUnit: (symbol) => (symbol === '' ? 'La guardada' : `La guardada (${symbol})`),
  ratio: 'proporción (0 a 1)',
  perMetric: 'Vigilar cada métrica por separado (todas deben llegar con regularidad)',
  offlineSwitch:
    'Avisa cuando un dispositivo queda sin conexión, o cuando está desactualizado un valor regular que otra regla vigila. Espera tres de sus intervalos habituales, y al menos el tiempo indicado abajo.',
  offlineNoBacktest:
    'Esta regla no se puede probar con datos anteriores, porque depende de los intervalos que aprende Telltale y de lo que vigilan otras reglas.',
  sendsChanges: 'El sensor envía cada cambio (sin lecturas, no hay cambios)',
  skippedReadings: (count, isOwn, reason) =>
    `${isOwn ? 'Esta regla' : 'Una regla de disparo'} omitió ${count} ${plural(count, 'lectura', 'lecturas')}: ${reason}.`,
  formulaUntested: (lacking) =>
    lacking.length === 0
      ? 'No se pudo probar la fórmula: tuvo todas sus entradas, pero ningún resultado. Busque una división por cero.'
      : `No se pudo probar la fórmula: ningún dispositivo tuvo todas sus entradas. Sin valor, con un valor demasiado antiguo o en otra unidad: ${lacking.join(', ')}.`,
  skipReasons: {
    late: 'llegada demasiado tardía para esta regla',
    out_of_order: 'llegada posterior a lecturas más recientes',
    same_time: 'misma hora que otra lectura',
    wrong_unit: 'unidad incorrecta',
    not_a_number: 'valor no numérico',
    missing_axis: 'falta un eje',
    backlog_too_large: 'demasiadas lecturas atrasadas para una sola prueba; elija un periodo más corto',
  },
  durationHint: 'Por ejemplo, 90 s, 10 min o 1 h',
  matches: (count) => `Vigila ${count} ${plural(count, 'dispositivo', 'dispositivos')}.`,
  sending: (count) => `${count} ${plural(count, 'dispositivo ha', 'dispositivos han')} enviado esta métrica.`,
  skips: (count) => `Omite ${count} ${plural(count, 'dispositivo', 'dispositivos')}`,
  skipCauses: {
    wrong_unit: (metric, unit) => `envía ${metric} en ${unit}, que no se puede convertir a la unidad de la regla.`,
    not_a_number: (metric) => `envía ${metric} como texto, y las reglas solo comparan números.`,
  },
  metricChanged: {
    kept: (before, after) => `Los límites siguen siendo los de ${before}. Compruebe que sirven para ${after}.`,
    cleared: (before, after) => `Los límites de ${before} no sirven para ${after}. Escriba otros nuevos.`,
  },
  cannotFireYet:
    'Con los dispositivos actuales no puede emitir alertas. Si la activa ahora, el estado del sistema lo señalará.',
  unmatchedPart: 'Ningún dispositivo envía lo que necesita.',
  matchesNone: 'Ningún dispositivo coincide con esta regla, así que aún no emite alertas.',
  noneSending: (count) =>
    `${plural(count, 'Coincide', 'Coinciden')} ${count} ${plural(count, 'dispositivo', 'dispositivos')}, pero ninguno ha enviado aún esta métrica.`,
  levels: 'Aumentar la gravedad (opcional)',
  levelFrom: (severity, isBelow) => `${severity} por ${isBelow ? 'debajo' : 'encima'} de`,
  errors: {
    required: 'Rellene este campo.',
    number: 'Escriba un número como 8 o 2,5, sin separador de miles.',
    wholeNumber: 'Escriba un número entero.',
    duration: 'Escriba una duración como 90 s, 10 min o 1 h.',
    atLeast: (bound) => `Debe ser como mínimo ${bound}.`,
    moreThan: (bound) => `Debe ser mayor que ${bound}.`,
    atMost: (bound) => `Debe ser como máximo ${bound}.`,
    tooLong: (length) => `Use como máximo ${length} caracteres.`,
    lowerLimit: 'Debe ser menor que el límite superior.',
    lowerRecovery: 'Debe estar entre el límite inferior y el umbral de recuperación superior.',
    recoveryAtMost: 'No puede ser mayor que el umbral.',
    recoveryAtLeast: 'No puede ser menor que el umbral.',
    levelAtLeast: 'No puede ser menor que el umbral de la regla.',
    levelAtMost: 'No puede ser mayor que el umbral de la regla.',
    unit: 'Esta unidad no corresponde a la métrica. Elija otra.',
    longWindow: 'Debe ser más larga que la ventana corta.',
  },

  notSaved: 'Aún sin guardar',
  saveAndEnable: 'Guardar y activar',
  saveDisabled: 'Guardar sin activar',
  enableEarthquakes: 'Activar la detección de sismos',
  enabledRules: (count) => (count === 1 ? 'La regla está activada' : `${count} reglas activadas`),
  savedDisabled: 'Guardada, pero desactivada: no emite alertas',
  include: (headline) => `Crear «${headline}»`,
  advanced: 'Ajustes avanzados',
  createsRules: (count) =>
    `Crea ${count} reglas que funcionan juntas. No hace falta cambiar los ajustes predeterminados.`,
  exists: 'Ya tiene una regla de este tipo. Una segunda emitiría cada alerta dos veces:',
  checkFailed: 'No se pudo comprobar la regla. Se comprobará de nuevo al guardar.',
  quorum: {
    checking: 'Comprobando las estaciones…',
    unknown: 'Por ahora se desconoce el estado de las estaciones.',
    reachable: (stations, required) =>
      `La red puede alcanzar el quórum: ${stations} estaciones, ${required} necesarias.`,
    unreachable: 'La red aún no puede alcanzar el quórum.',
  },
  enablesTriggers: (names) => `Al activar esta regla se activan también sus reglas de activación: ${names}.`,

  mute: {
    button: 'Silenciar…',
    named: (headline) => `Silenciar ${headline}`,
    title: (headline) => `¿Silenciar «${headline}»?`,
    hint: 'Hasta entonces, la regla no emite alertas ni notifica a nadie. Si la condición persiste, se notifica después.',
    confirm: 'Silenciar',
    length: 'Silenciar durante',
    custom: 'Hasta una fecha y hora',
    until: 'Hora de finalización',
    past: 'Elija una hora de finalización futura.',
    mutedUntil: (time) => `Silenciada hasta: ${time}`,
    devicesMutedUntil: (count, time) =>
      `Silenciada para ${count} ${plural(count, 'dispositivo', 'dispositivos')} hasta: ${time}`,
    unmute: 'Quitar silencio',
    unmuteNamed: (headline) => `Quitar silencio de ${headline}`,
  },
};

/** Alert titles of the templates' rules, by rule id. */
export const TEMPLATE_HEADLINES_ES: Readonly<Record<string, string | undefined>> = {
  'value-out-of-range': 'Valor fuera de rango',
  'temperature-range': 'Temperatura fuera de rango',
  'freezer-range': 'Temperatura fuera de rango',
  'water-high': 'El nivel del agua es alto',
  'water-rises': 'El agua sube rápido',
  smoke: 'Humo',
  'warms-fast': 'La temperatura sube rápido',
  silent: 'Sin lecturas',
  'limit-offline': 'Sensor sin datos',
  condensation: 'Riesgo de condensación',
  'temperature-difference': 'Gran diferencia de temperatura',
  'tank-low': 'Nivel bajo en el depósito',
  'pump-dry': 'La bomba funciona en seco',
  formula: 'Fórmula fuera de límites',
};
