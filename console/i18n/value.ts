import { computed } from '@preact/signals';
import { plural } from './plural.ts';
import { language } from './texts.ts';

const TIMES_EN = ['', 'once', 'twice'];

const en = {
  close: 'Close',
  stale: 'Stale',
  notUpdating: 'Not updating',
  unitMenu: {
    label: 'Unit',
    hint: 'The unit that everybody sees, also in messages',
    default: 'Default',
    ratio: 'ratio (0 to 1)',
  },
  extent: {
    day: (range: string) => `${range} in 24 h`,
    week: (range: string) => `${range} in 7 days`,
    month: (range: string) => `${range} in 30 days`,
    year: (range: string) => `${range} in a year`,
  },
  currentLimit: (source: string) => `Current limit, ${source}`,
  handles: {
    names: { above: 'Upper limit', below: 'Lower limit' },
    notSet: 'Not set',
  },
  alertWhen: {
    above: 'Alert me when it is above',
    below: 'or below',
    is: 'Alert me when it is',
    shows: 'Alert me when it shows',
    lasting: 'for',
  },
  instruction: { label: 'What to do', hint: 'Sent with each alert, and may be public. Do not write door codes here.' },
  margin: 'Margin',
  defaultMargin: 'auto',
  onceSaved: 'Once saved:',
  ends: {
    atMost: (highest: string) => `An alert ends at ${highest} or less.`,
    atLeast: (lowest: string) => `An alert ends at ${lowest} or more.`,
    between: (lowest: string, highest: string) => `An alert ends between ${lowest} and ${highest}.`,
  },
  repairs: {
    meant: (limit: string) => `I meant ${limit}`,
    keep: (limit: string) => `Keep ${limit}`,
    refit: (limit: string) => `Save ${limit} with a narrower margin`,
  },
  chooseState: 'Choose…',
  delay: 'Delay',
  custom: 'Custom…',
  customDelay: 'Custom delay',
  presets: { fridge: 'Fridge', freezer: 'Freezer' },
  problems: {
    empty: 'Complete the sentence to see how often it would have alerted, and who would be notified.',
    number: 'Write each limit as a number, such as 70 or -2.5.',
    order: 'The lower limit must be less than the upper limit.',
    margin: 'Write the margin as a number of 0 or more, or leave it empty.',
    delay: 'Write the delay like 30 s or 10 min.',
  },
  backtest: {
    running: 'Testing it on the readings of the last 7 days…',
    failed: 'It could not be tested on past readings.',
    noReadings: 'There are no readings from the last 7 days to test it on.',
    lastWeek: 'In the last 7 days',
    since: (time: string) => `Since ${time}`,
    alerted: (period: string, count: number) =>
      count === 0
        ? `${period}, this would not have alerted on this device.`
        : `${period}, this would have alerted ${TIMES_EN[count] ?? `${count} times`} on this device.`,
    lasted: (start: string, duration: string) => `${start} for ${duration}.`,
    untilNow: (start: string) => `${start} until now.`,
    earlier: (count: number) => `And ${count} earlier.`,
    startsLate: 'The readings cover less than a week.',
    shortened: 'The week has too many readings to test them all.',
    skipped: (count: number) => `${count} ${plural(count, 'reading', 'readings')} could not be tested.`,
  },
  reach: {
    title: 'Apply to',
    levels: { device: 'This device', site: 'This site', all: 'All devices' },
    extent: {
      site: (name: string, count: number) => `${name}, ${count} ${plural(count, 'device', 'devices')}`,
      all: (count: number) => `${count} with this value, and future ones`,
    },
    notSet: 'No limit set',
    inForce: 'In force',
    inherited: 'Inherited',
    cannotAlert: 'Cannot alert',
    hint: 'The most specific limit applies. Saving one leaves the others unchanged.',
    exempt: { device: 'Exempt this device', site: 'Exempt this site' },
  },
  removal: {
    button: { limit: 'Remove limit', exemption: 'Remove exemption' },
    title: {
      limit: (source: string) => `Remove the limit ${source}?`,
      exemption: (source: string) => `Remove the exemption ${source}?`,
    },
    fallsBack: (source: string, condition: string) => `The setting ${source} applies instead: ${condition}.`,
    beyondNow: 'The current value is already beyond that limit, so expect an alert.',
    effect: {
      limit: 'It raises no more alerts. Readings are still recorded.',
      exemption: 'Any rules that it replaces apply again.',
    },
    done: { limit: 'Limit removed', exemption: 'Exemption removed' },
  },
  sources: {
    device: 'for this device',
    site: (name: string | null) => `for ${name ?? 'this site'}`,
    all: 'for all devices',
  },
  or: 'or',
  quoted: (word: string) => `“${word}”`,
  exempt: 'exempt',
  noLimit: 'This value is recorded without a limit.',
  textHasNoLimit: 'A text value cannot have a limit.',
  limitInForce: (condition: string, isState: boolean, source: string) =>
    `An alert is raised when it ${isState ? 'shows' : 'is'} ${condition}. This limit is set ${source}.`,
  exemptionInForce: (source: string) => `No limit applies, because an exemption is set ${source}.`,
  unitMismatch: (condition: string, value: string) =>
    `The limit (${condition}) cannot alert, because the value (${value}) is in another unit.`,
  saveAgain: 'Check the numbers below, and save the limit again.',
  otherRules: 'Rules that also watch it',
  severity: 'Severity of the alert',
  notified: {
    title: 'Who is notified',
    change: 'Set up notifications',
    kinds: { email: 'Email', push: 'Browser push', webhook: 'App or webhook' },
    nobody: 'Nobody',
    nobodyAtOnce: 'Nobody at once',
    perWeek: (duration: string) => `${duration} a week`,
    always: 'At any time',
    failing: 'Failing',
    people: (count: number) => `${count} ${plural(count, 'person', 'people')}`,
    summary: 'Daily summary',
    escalation: (delay: string) => `If unacknowledged after ${delay}`,
    alertMode: (mode: string) => `This device's alerts are marked “${mode}”, so only routes for such alerts send them.`,
  },
  beyondNow: 'The current value is already beyond this limit.',
  wouldAlertNow: (count: number, total: number, names: string) =>
    `${count} of ${total} ${plural(total, 'device', 'devices')} would alert at ${plural(total, 'its', 'their')} latest reading${names && `: ${names}`}.`,
  doesNotApply: (count: number) =>
    `It skips ${count} more, with ${plural(count, 'its', 'their')} own setting or another unit.`,
  keepsNearer: 'This device keeps its more specific setting.',
  replacesCondition: (condition: string) => `Until now: ${condition}.`,
  replacesRule: (title: string) => `For this device it replaces “${title}”, which stays as it is for all others.`,
  otherZones:
    'A rule that also covers other zones watches this device. Ask an operator of all zones to set its limits.',
  save: { limit: 'Save limit', exemption: 'Save exemption' },
  saved: { limit: 'Limit saved', exemption: 'Exemption saved' },
  readWarnings: 'Read the warnings above.',
};

const es: typeof en = {
  close: 'Cerrar',
  stale: 'Desactualizado',
  notUpdating: 'Sin actualizar',
  unitMenu: {
    label: 'Unidad',
    hint: 'La unidad que ven todos, también en los mensajes',
    default: 'Predeterminada',
    ratio: 'proporción (0 a 1)',
  },
  extent: {
    day: (range) => `${range} en 24 h`,
    week: (range) => `${range} en 7 días`,
    month: (range) => `${range} en 30 días`,
    year: (range) => `${range} en un año`,
  },
  currentLimit: (source) => `Límite actual, ${source}`,
  handles: {
    names: { above: 'Límite superior', below: 'Límite inferior' },
    notSet: 'Sin fijar',
  },
  alertWhen: {
    above: 'Avisarme por encima de',
    below: 'o por debajo de',
    is: 'Avisarme cuando esté',
    shows: 'Avisarme cuando indique',
    lasting: 'durante',
  },
  instruction: {
    label: 'Qué hacer',
    hint: 'Se envía con cada alerta y puede ser público. No escriba códigos de puertas.',
  },
  margin: 'Margen',
  defaultMargin: 'auto',
  onceSaved: 'Una vez guardado:',
  ends: {
    atMost: (highest) => `Una alerta termina en ${highest} o menos.`,
    atLeast: (lowest) => `Una alerta termina en ${lowest} o más.`,
    between: (lowest, highest) => `Una alerta termina entre ${lowest} y ${highest}.`,
  },
  repairs: {
    meant: (limit) => `Quería decir ${limit}`,
    keep: (limit) => `Mantener ${limit}`,
    refit: (limit) => `Guardar ${limit} con un margen menor`,
  },
  chooseState: 'Elegir…',
  delay: 'Espera',
  custom: 'Otra…',
  customDelay: 'Otra espera',
  presets: { fridge: 'Nevera', freezer: 'Congelador' },
  problems: {
    empty: 'Complete la frase para ver cuántas veces habría avisado y a quién se notificaría.',
    number: 'Escriba cada límite como un número, por ejemplo 70 o -2,5.',
    order: 'El límite inferior debe ser menor que el superior.',
    margin: 'Escriba el margen como un número de 0 o más, o déjelo vacío.',
    delay: 'Escriba la espera así: 30 s o 10 min.',
  },
  backtest: {
    running: 'Probándolo con las lecturas de los últimos 7 días…',
    failed: 'No se pudo probar con lecturas anteriores.',
    noReadings: 'No hay lecturas de los últimos 7 días con las que probarlo.',
    lastWeek: 'En los últimos 7 días',
    since: (time) => `Desde la primera lectura probada (${time})`,
    alerted: (period, count) =>
      count === 0
        ? `${period}, no habría avisado en este dispositivo.`
        : `${period}, habría avisado ${plural(count, 'una vez', `${count} veces`)} en este dispositivo.`,
    lasted: (start, duration) => `${start} durante ${duration}.`,
    untilNow: (start) => `${start} hasta ahora.`,
    earlier: (count) => `Y ${count} antes.`,
    startsLate: 'Las lecturas abarcan menos de una semana.',
    shortened: 'La semana tiene demasiadas lecturas para probarlas todas.',
    skipped: (count) => `No se ${plural(count, 'pudo probar 1 lectura', `pudieron probar ${count} lecturas`)}.`,
  },
  reach: {
    title: 'Aplicar a',
    levels: { device: 'Este dispositivo', site: 'Este sitio', all: 'Todos los dispositivos' },
    extent: {
      site: (name, count) => `${name}, ${count} ${plural(count, 'dispositivo', 'dispositivos')}`,
      all: (count) => `${count} con este valor, y los futuros`,
    },
    notSet: 'Sin límite fijado',
    inForce: 'Vigente',
    inherited: 'Heredado',
    cannotAlert: 'No puede avisar',
    hint: 'Se aplica el límite más específico. Guardar uno no cambia los demás.',
    exempt: { device: 'Eximir este dispositivo', site: 'Eximir este sitio' },
  },
  removal: {
    button: { limit: 'Quitar el límite', exemption: 'Quitar la exención' },
    title: {
      limit: (source) => `¿Quitar el límite ${source}?`,
      exemption: (source) => `¿Quitar la exención ${source}?`,
    },
    fallsBack: (source, condition) => `En su lugar se aplica lo fijado ${source}: ${condition}.`,
    beyondNow: 'El valor actual ya está fuera de ese límite, así que cabe esperar una alerta.',
    effect: {
      limit: 'Deja de emitir alertas. Las lecturas se siguen registrando.',
      exemption: 'Las reglas a las que sustituya vuelven a aplicarse.',
    },
    done: { limit: 'Límite quitado', exemption: 'Exención quitada' },
  },
  sources: {
    device: 'para este dispositivo',
    site: (name) => `para ${name ?? 'este sitio'}`,
    all: 'para todos los dispositivos',
  },
  or: 'o',
  quoted: (word) => `«${word}»`,
  exempt: 'exento',
  noLimit: 'Este valor se registra sin límite.',
  textHasNoLimit: 'Un valor de texto no puede tener límite.',
  limitInForce: (condition, isState, source) =>
    `Se emite una alerta cuando ${isState ? 'indica' : 'está'} ${condition}. Este límite está fijado ${source}.`,
  exemptionInForce: (source) => `No se aplica ningún límite, porque hay una exención ${source}.`,
  unitMismatch: (condition, value) =>
    `El límite (${condition}) no puede avisar, porque el valor (${value}) está en otra unidad.`,
  saveAgain: 'Revise los números de abajo y vuelva a guardar el límite.',
  otherRules: 'Reglas que también lo vigilan',
  severity: 'Gravedad de la alerta',
  notified: {
    title: 'A quién se notifica',
    change: 'Configurar las notificaciones',
    kinds: { email: 'Correo', push: 'Push del navegador', webhook: 'App o webhook' },
    nobody: 'Nadie',
    nobodyAtOnce: 'Nadie de inmediato',
    perWeek: (duration) => `${duration} por semana`,
    always: 'A cualquier hora',
    failing: 'Con fallos',
    people: (count) => `${count} ${plural(count, 'persona', 'personas')}`,
    summary: 'Resumen diario',
    escalation: (delay) => `Si nadie la reconoce en ${delay}`,
    alertMode: (mode) =>
      `Las alertas de este dispositivo se marcan como «${mode}», así que solo las envían las rutas para esas alertas.`,
  },
  beyondNow: 'El valor actual ya está fuera de este límite.',
  wouldAlertNow: (count, total, names) =>
    `${count} de ${total} ${plural(total, 'dispositivo', 'dispositivos')} ${plural(count, 'avisaría', 'avisarían')} con su última lectura${names && `: ${names}`}.`,
  doesNotApply: (count) => `Omite ${count} más, con ajuste propio u otra unidad.`,
  keepsNearer: 'Este dispositivo conserva su ajuste más específico.',
  replacesCondition: (condition) => `Hasta ahora: ${condition}.`,
  replacesRule: (title) => `En este dispositivo sustituye a «${title}», que no cambia para los demás.`,
  otherZones:
    'Una regla que también abarca otras zonas vigila este dispositivo. Pida a un operador de todas las zonas que fije sus límites.',
  save: { limit: 'Guardar límite', exemption: 'Guardar exención' },
  saved: { limit: 'Límite guardado', exemption: 'Exención guardada' },
  readWarnings: 'Lea las advertencias de arriba.',
};

export const valueTexts = computed(() => ({ en, es })[language.value]);
