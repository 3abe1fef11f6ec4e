import { computed } from '@preact/signals';
import { language, type Language } from './texts.ts';

const en = {
  moreTexts: 'For the history of another text, select its value above.',
  states: 'Texts, newest first',
  olderStates: 'This period has too many readings, so the oldest are left out.',
  between: (low: string, high: string) => `${low} to ${high}`,
  thresholdOf: (value: string) => `Limit ${value}`,
  rateOf: (metric: string) => `Rate of change of ${metric}`,
  consumption: 'Consumption',
  includesOffset: (offsets: string) => `Values include a calibration offset (${offsets})`,
  earlierAlerts: 'and earlier alerts',
  compare: 'Compare devices',
  compareWith: 'Compare with other devices',
  device: 'Device',
  metric: 'Metric',
  minimum: 'Minimum',
  maximum: 'Maximum',
  maxDevices: (max: number) => `Up to ${max} devices`,
  firstDevices: (max: number, count: number) => `Showing the first ${max} of ${count} devices`,
  chooseDevices: 'Choose the devices to compare',
  chooseDevicesHint: 'Their readings of one metric appear in one chart.',
  unknownDevices: (ids: string) => `Not found, or no access: ${ids}`,
  temperature: 'Temperature unit for everybody',
  asSent: 'As each sensor sends it',
};

const es: typeof en = {
  moreTexts: 'Para ver el historial de otro texto, seleccione su valor arriba.',
  states: 'Textos, primero el más reciente',
  olderStates: 'Este periodo tiene demasiadas lecturas, así que se omiten las más antiguas.',
  between: (low, high) => `de ${low} a ${high}`,
  thresholdOf: (value) => `Límite ${value}`,
  rateOf: (metric) => `Tasa de cambio de ${metric}`,
  consumption: 'Consumo',
  includesOffset: (offsets) => `Los valores incluyen una corrección de calibración (${offsets})`,
  earlierAlerts: 'y alertas anteriores',
  compare: 'Comparar dispositivos',
  compareWith: 'Comparar con otros dispositivos',
  device: 'Dispositivo',
  metric: 'Métrica',
  minimum: 'Mínimo',
  maximum: 'Máximo',
  maxDevices: (max) => `Hasta ${max} dispositivos`,
  firstDevices: (max, count) => `Se muestran los primeros ${max} de ${count} dispositivos`,
  chooseDevices: 'Elija los dispositivos que desea comparar',
  chooseDevicesHint: 'Sus lecturas de una métrica aparecen en un mismo gráfico.',
  unknownDevices: (ids) => `No encontrados o sin acceso: ${ids}`,
  temperature: 'Unidad de temperatura para todos',
  asSent: 'La que envía cada sensor',
};

const LANGUAGES: Readonly<Record<Language, typeof en>> = { en, es };

export const chartTexts = computed(() => LANGUAGES[language.value]);
