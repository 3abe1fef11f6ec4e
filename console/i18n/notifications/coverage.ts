import { computed } from '@preact/signals';
import { language } from '../texts.ts';

const en = {
  label: 'The hours of each route in this week',
  today: 'Today',
  nobody: 'Nobody',
  partly: 'Not every alert',
  nobodyNotified: 'Nobody is notified',
  nobodyNotifiedOf: (rules: string) => `Some alerts of ${rules} reach nobody`,
  moreRules: (count: number) => `${count} more`,
  atAnyHour: 'at any hour',
  inMarkedHours: 'in the marked hours',
  cover: 'Cover these hours',
  timeZone: (name: string) => `Time zone: ${name}`,
  onDuty: 'On duty now',
  reachesNobody: 'This route reaches nobody now. Check its channels and recipients.',
  nextAt: (clock: string) => `Next at ${clock}`,
  nextOn: (day: string, clock: string) => `Next on ${day} at ${clock}`,
  covered: 'Somebody is notified at every hour',
  partlyCovered: 'Some alerts reach nobody',
  neverCovered: 'Nobody is notified',
  uncovered: (time: string) => `Nobody is notified for ${time} a week`,
};

const es: typeof en = {
  label: 'El horario de cada ruta en esta semana',
  today: 'Hoy',
  nobody: 'Nadie',
  partly: 'No toda alerta',
  nobodyNotified: 'No se notifica a nadie',
  nobodyNotifiedOf: (rules) => `Algunas alertas de ${rules} no llegan a nadie`,
  moreRules: (count) => `${count} más`,
  atAnyHour: 'a ninguna hora',
  inMarkedHours: 'en las horas marcadas',
  cover: 'Cubrir estas horas',
  timeZone: (name) => `Zona horaria: ${name}`,
  onDuty: 'De guardia ahora',
  reachesNobody: 'Esta ruta no llega a nadie ahora. Revise sus canales y destinatarios.',
  nextAt: (clock) => `Empieza a las ${clock}`,
  nextOn: (day, clock) => `Empieza el ${day} a las ${clock}`,
  covered: 'Se notifica a alguien a toda hora',
  partlyCovered: 'Algunas alertas no llegan a nadie',
  neverCovered: 'No se notifica a nadie',
  uncovered: (time) => `No se notifica a nadie durante ${time} a la semana`,
};

export const coverageTexts = computed(() => ({ en, es })[language.value]);
