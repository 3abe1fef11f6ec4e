import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  rename: 'Rename',
  renameTitle: (metric: string) => `Rename ${metric}`,
  renameHint: (name: string) =>
    `The label appears on this device's page, in charts, on tiles and in messages for people. Rules, exports and the API keep the name ${name}.`,
  label: 'Label',
  labelHint: 'Leave it empty to show the name that the sensor sends.',
  renamed: (name: string, label: string) => `${name} is shown as ${label}`,
  labelRemoved: (name: string) => `${name} has no label`,
  hide: 'Hide',
  show: 'Show',
  isHidden: (metric: string) => `${metric} is hidden. Its readings and alerts stay.`,
  isShown: (metric: string) => `${metric} is shown again`,
  hiddenMetrics: (count: number) => `Hidden metrics (${count})`,
  allHidden: 'Only hidden metrics have readings in this period',
  merge: 'Merge into…',
  mergeTitle: (metric: string) => `Merge ${metric}`,
  mergeHint: (metric: string, target: string) =>
    `The readings of ${metric} up to now will appear in the charts of ${target}. ${metric} disappears from this page until the device sends it again. No reading is deleted. Rules, alerts and exports stay as they are, and reports list both metrics.`,
  mergeTarget: 'Merge into',
  mergeConfirm: 'Merge',
  hasLimits: (metric: string, target: string) => `The limits of ${metric} will not apply to ${target}.`,
  merged: (metric: string, target: string) => `${metric} is merged into ${target}`,
  stillWatched: (rules: string) => `Check these rules, which still watch it: ${rules}.`,
  unmerged: (metric: string) => `${metric} is separate again`,
  deleteReadings: 'Delete readings',
  deleteSelected: 'Delete these readings',
  dragHint: 'Drag over the chart to zoom in on readings, or to select them for deletion.',
  deleteMetric: 'Delete metric',
  deleteMetricTitle: (metric: string) => `Delete ${metric}?`,
  extremes: { title: 'Select the minute of a reading from the last 24 h:', max: 'Highest', min: 'Lowest' },
  from: 'From',
  to: 'To',
  reason: 'Reason',
  reasonHint: 'Reports show it, with your name.',
  invalidPeriod: 'Enter a start, and an end that is not earlier.',
  noReadings: 'There are no readings in this period.',
  willDisappear: (count: string, isOne: boolean, extremes: string) =>
    `${count} ${isOne ? 'reading' : 'readings'}${extremes} will disappear from charts, current values and the figures of reports.`,
  period: (from: string, to: string) => `${from} to ${to}`,
  metricDisappears: 'The metric disappears from this page until the device sends it again.',
  omitsLater:
    'Charts and reports also omit new readings until the end of this minute. Rules and current values use them.',
  willStay:
    'Alerts and exports keep the readings. Reports list the deletion, with its highest and lowest value. You can undo it.',
  alertsStay: (count: number) =>
    count === 1 ? "The device's alert in this period stays." : `The device's ${count} alerts in this period stay.`,
  mergedStay: (metrics: string) =>
    `The chart also shows the readings merged from ${metrics}. To delete those, choose their metric in Delete readings.`,
  limitsStay: 'Its limits stay. If the device no longer sends it, remove them first, or it counts as a stale value.',
  readingsDeleted: (metric: string) => `The selected readings of ${metric} are deleted`,
  metricDeleted: (metric: string) => `${metric} is deleted`,
  restored: (metric: string) => `The deletion of readings of ${metric} is undone`,
  leftOutOfChart: (who: string) => `The chart leaves out readings that ${who} deleted:`,
  title: 'Deleted and merged readings',
  allUpTo: (time: string) => `All readings up to ${time}`,
};

const es: typeof en = {
  rename: 'Renombrar',
  renameTitle: (metric) => `Renombrar ${metric}`,
  renameHint: (name) =>
    `La etiqueta aparece en la página del dispositivo, en los gráficos, en las tarjetas y en los mensajes para personas. Las reglas, las exportaciones y la API conservan el nombre ${name}.`,
  label: 'Etiqueta',
  labelHint: 'Déjela vacía para mostrar el nombre que envía el sensor.',
  renamed: (name, label) => `${name} se muestra como ${label}`,
  labelRemoved: (name) => `${name} no tiene etiqueta`,
  hide: 'Ocultar',
  show: 'Mostrar',
  isHidden: (metric) => `Se ocultó ${metric}. Sus lecturas y alertas se conservan.`,
  isShown: (metric) => `${metric} se muestra de nuevo`,
  hiddenMetrics: (count) => `Métricas ocultas (${count})`,
  allHidden: 'Solo las métricas ocultas tienen lecturas en este periodo',
  merge: 'Combinar con…',
  mergeTitle: (metric) => `Combinar ${metric}`,
  mergeHint: (metric, target) =>
    `Las lecturas de ${metric} hasta ahora aparecerán en los gráficos de ${target}. ${metric} desaparece de esta página hasta que el dispositivo la envíe de nuevo. No se elimina ninguna lectura. Las reglas, las alertas y las exportaciones no cambian, y los informes incluyen ambas métricas.`,
  mergeTarget: 'Combinar con',
  mergeConfirm: 'Combinar',
  hasLimits: (metric, target) => `Los límites de ${metric} no se aplicarán a ${target}.`,
  merged: (metric, target) => `${metric} se combinó con ${target}`,
  stillWatched: (rules) => `Revise estas reglas, que la siguen vigilando: ${rules}.`,
  unmerged: (metric) => `${metric} vuelve a estar separada`,
  deleteReadings: 'Eliminar lecturas',
  deleteSelected: 'Eliminar estas lecturas',
  dragHint: 'Arrastre sobre el gráfico para ampliar unas lecturas, o para seleccionarlas y eliminarlas.',
  deleteMetric: 'Eliminar métrica',
  deleteMetricTitle: (metric) => `¿Eliminar ${metric}?`,
  extremes: { title: 'Seleccionar el minuto de una lectura de las últimas 24 h:', max: 'Máxima', min: 'Mínima' },
  from: 'Desde',
  to: 'Hasta',
  reason: 'Motivo',
  reasonHint: 'Aparece en los informes, con su nombre.',
  invalidPeriod: 'Indique un inicio y un final que no sea anterior.',
  noReadings: 'No hay lecturas en este periodo.',
  willDisappear: (count, isOne, extremes) =>
    `${count} ${isOne ? 'lectura' : 'lecturas'}${extremes} ${isOne ? 'desaparecerá' : 'desaparecerán'} de los gráficos, los valores actuales y las cifras de los informes.`,
  period: (from, to) => `De ${from} a ${to}`,
  metricDisappears: 'La métrica desaparece de esta página hasta que el dispositivo la envíe de nuevo.',
  omitsLater:
    'Los gráficos y los informes también omiten las lecturas nuevas hasta el final de este minuto. Las reglas y los valores actuales las usan.',
  willStay:
    'Las alertas y las exportaciones conservan las lecturas. Los informes indican la eliminación, con su valor máximo y mínimo. Se puede deshacer.',
  alertsStay: (count) =>
    count === 1 ? 'Se conserva 1 alerta de este periodo.' : `Se conservan ${count} alertas de este periodo.`,
  mergedStay: (metrics) =>
    `El gráfico también muestra las lecturas combinadas de ${metrics}. Para eliminarlas, elija su métrica en Eliminar lecturas.`,
  limitsStay:
    'Sus límites se conservan. Si el dispositivo ya no la envía, quítelos antes, o contará como un valor desactualizado.',
  readingsDeleted: (metric) => `Se eliminaron las lecturas seleccionadas de ${metric}`,
  metricDeleted: (metric) => `Se eliminó ${metric}`,
  restored: (metric) => `Se deshizo la eliminación de lecturas de ${metric}`,
  leftOutOfChart: (who) => `El gráfico omite las lecturas que eliminó ${who}:`,
  title: 'Lecturas eliminadas y combinadas',
  allUpTo: (time) => `Todas las lecturas hasta ${time}`,
};

export const correctionTexts = computed(() => ({ en, es })[language.value]);
