import { computed } from '@preact/signals';
import { language } from './texts.ts';

const counted = (count: number, one: string, many: string): string => `${count} ${count === 1 ? one : many}`;

const en = {
  erase: 'Erase…',
  title: (name: string) => `Erase ${name}?`,
  noUndo: 'There is no Undo. To keep its history, retire it instead.',
  noUndoRetired: 'There is no Undo.',
  deleted: 'Will disappear',
  device: 'The device and all its readings. Its ID is then free, but its keys can never be used again.',
  alerts: (count: number) => `${counted(count, 'alert', 'alerts')}. An active one is cancelled first.`,
  rules: (count: number) => `${counted(count, 'limit or rule', 'limits or rules')} for this device alone`,
  schedules: (count: number) => `${counted(count, 'scheduled report', 'scheduled reports')} for this device alone`,
  kept: 'Will stay',
  record: 'A note in reports, with your name and the reason',
  copies: 'The audit log, existing backups, and messages that were sent',
  reason: 'Reason',
  confirm: 'Erase for good',
  close: 'Close',
  refusedTitle: (name: string) => `${name} cannot be erased`,
  hasRecords: 'Others rely on its records:',
  records: {
    reviews: (count: number) => counted(count, 'review of a report', 'reviews of reports'),
    calibrations: (count: number) => counted(count, 'calibration', 'calibrations'),
    quorum_votes: (count: number) => `A vote in ${counted(count, 'alert', 'alerts')} of several devices`,
  },
  alternative: 'You can retire it, and delete any wrong readings.',
  demo: 'It belongs to the demo. Remove the whole demo on the overview instead.',
  runningTitle: (name: string) => `Erasing ${name}…`,
  running: 'This usually takes a few seconds, and continues if you leave. Its ID is free afterwards.',
  erased: (name: string) => `${name} erased`,
  retired: 'Retired',
  noRetired: 'No retired devices',
  restoreDevice: (name: string) => `Restore ${name}`,
  restored: (name: string) => `${name} restored`,
  lastSite: (site: string) => `last at ${site}`,
  inReport: (name: string, period: string, erasure: string, alerts: number) =>
    `Erased device: ${name}, in service ${period}. Its readings and ${counted(alerts, 'alert', 'alerts')} are not in this report. Erased ${erasure}.`,
};

const es: typeof en = {
  erase: 'Borrar…',
  title: (name) => `¿Borrar ${name}?`,
  noUndo: 'No se puede deshacer. Para conservar su historial, retírelo en vez de borrarlo.',
  noUndoRetired: 'No se puede deshacer.',
  deleted: 'Desaparecerá',
  device: 'El dispositivo y todas sus lecturas. Su ID quedará libre, pero sus claves no se podrán volver a usar.',
  alerts: (count) => `${counted(count, 'alerta', 'alertas')}. Las activas se cancelan antes.`,
  rules: (count) => `${counted(count, 'límite o regla', 'límites o reglas')} solo de este dispositivo`,
  schedules: (count) => `${counted(count, 'informe programado', 'informes programados')} solo de este dispositivo`,
  kept: 'Se conservará',
  record: 'Una nota en los informes, con su nombre y el motivo',
  copies: 'El registro de auditoría, las copias de seguridad existentes y los mensajes enviados',
  reason: 'Motivo',
  confirm: 'Borrar para siempre',
  close: 'Cerrar',
  refusedTitle: (name) => `No se puede borrar ${name}`,
  hasRecords: 'Otras personas dependen de sus registros:',
  records: {
    reviews: (count) => counted(count, 'revisión de un informe', 'revisiones de informes'),
    calibrations: (count) => counted(count, 'calibración', 'calibraciones'),
    quorum_votes: (count) => `Un voto en ${counted(count, 'alerta', 'alertas')} de varios dispositivos`,
  },
  alternative: 'Puede retirarlo y eliminar las lecturas erróneas.',
  demo: 'Pertenece a la demo. Elimine la demo completa desde el resumen.',
  runningTitle: (name) => `Borrando ${name}…`,
  running: 'Suele tardar unos segundos y continúa aunque salga. Después, su ID quedará libre.',
  erased: (name) => `${name} borrado`,
  retired: 'Retirados',
  noRetired: 'No hay dispositivos retirados',
  restoreDevice: (name) => `Restaurar ${name}`,
  restored: (name) => `${name} restaurado`,
  lastSite: (site) => `por último en ${site}`,
  inReport: (name, period, erasure, alerts) =>
    `Dispositivo borrado: ${name}, en servicio: ${period}. Sus lecturas y ${counted(alerts, 'alerta', 'alertas')} no figuran en este informe. Borrado: ${erasure}.`,
};

export const erasureTexts = computed(() => ({ en, es })[language.value]);
