import { recordTexts } from './records.ts';
import { language } from './texts.ts';

const en = {
  minutesExpired: (time: string) =>
    `Before ${time}, only hourly statistics are retained, so short data gaps cannot be detected, and time out of range counts whole hours.`,
  excursion: 'Alert',
  excursions: 'Alerts',
  noExcursions: 'No value raised an alert in this period.',
  silencesHint:
    'No readings of the device, or of the named metrics, arrived in these periods. Readings that were uploaded later count in the daily values and ' +
    'alerts. Those still missing are listed as data gaps, if the gap is long enough.',
  maintenanceHint:
    'No alerts are raised during maintenance. A condition that outlasts it is listed from its real start.',
  severalLimits: 'The limits changed during this alert. Its duration covers all of them.',
  notFollowed: 'The condition may have continued. For later values, see the daily minimum and maximum.',
  mutedHint: 'A muted rule raises no alerts. The readings of these periods count in the daily minimum and maximum.',
  method:
    'The mean is weighted by time. Time out of range uses the limits of the time, in whole minutes. Data gaps count in no ' +
    'figure. A day is incomplete if it has a data gap or is not over yet.',
};

const es: typeof en = {
  minutesExpired: (time) =>
    `Antes de ${time} solo se conservan estadísticas por hora, por lo que no se detectan interrupciones breves y el tiempo fuera de rango cuenta horas enteras.`,
  excursion: 'Alerta',
  excursions: 'Alertas',
  noExcursions: 'Ningún valor generó una alerta en este periodo.',
  silencesHint:
    'En estos periodos no llegaron lecturas del dispositivo, o de las métricas indicadas. Las enviadas más tarde cuentan en los valores diarios y las ' +
    'alertas. Las que aún faltan figuran como interrupciones, si duran lo suficiente.',
  maintenanceHint:
    'Durante el mantenimiento no se emiten alertas. Una condición que continúa después figura desde su inicio real.',
  severalLimits: 'Los límites cambiaron durante esta alerta. Su duración los abarca todos.',
  notFollowed: 'La condición pudo continuar. Para los valores posteriores, consulte el mínimo y el máximo diarios.',
  mutedHint:
    'Una regla silenciada no emite alertas. Las lecturas de estos periodos cuentan en el mínimo y el máximo diarios.',
  method:
    'La media se pondera por tiempo. El tiempo fuera de rango usa los límites de cada momento, en minutos enteros. Las ' +
    'interrupciones no cuentan en ninguna cifra. Un día está incompleto si tiene una interrupción o aún no ha terminado.',
};

/** The texts of a report. A plain one replaces those that use the terms of cold stores. */
export const reportTextsFor = (isColdStore: boolean) =>
  isColdStore ? recordTexts.value : { ...recordTexts.value, ...{ en, es }[language.value] };
