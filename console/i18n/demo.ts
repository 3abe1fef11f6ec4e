import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  name: 'Demo',
  intro: 'This is a demo: all sensors are simulated.',
  introBesideOwn: 'A demo with simulated sensors is running.',
  openDoor: 'Open fridge door',
  doorOpened: "The fridge's door is open, and closes by itself. Watch it warm up.",
  addSensor: 'Add your sensor',
  stopped: 'The demo is installed, but not running.',
  removing: 'Removing the demo…',
  remove: 'Remove demo',
  title: 'Remove the demo?',
  hint: 'This cannot be undone. The demo stays off after a restart.',
  deleted: 'Will be deleted',
  devices: (count: number) => `${count} simulated devices and their readings`,
  rules: (titles: readonly string[]) => `${titles.length === 1 ? 'Rule' : 'Rules'}: ${titles.join('; ')}`,
  sites: (names: readonly string[]) => `${names.length === 1 ? 'Site' : 'Sites'}: ${names.join('; ')}`,
  alerts: (count: number) => `${count} simulated ${count === 1 ? 'alert' : 'alerts'}`,
  kept: 'Will be kept',
  ownData: 'Your own devices, rules, accounts and settings',
  keptRule: {
    edited: (title: string) => `Rule “${title}”, because it was edited. Check that it covers your own devices.`,
    'in-use': (title: string) =>
      `Rule “${title}”, because one of your rules uses it. Check that it covers your own devices.`,
  },
  keptAlerts: (count: number) => `${count} ${count === 1 ? 'alert' : 'alerts'} that other devices also triggered`,
};

const es: typeof en = {
  name: 'Demo',
  intro: 'Esto es una demo con sensores simulados.',
  introBesideOwn: 'Hay una demo con sensores simulados.',
  openDoor: 'Abrir la nevera',
  doorOpened: 'La nevera está abierta y se cerrará sola. Vea cómo se calienta.',
  addSensor: 'Añadir su sensor',
  stopped: 'La demo está instalada, pero no está en marcha.',
  removing: 'Eliminando la demo…',
  remove: 'Eliminar demo',
  title: '¿Eliminar la demo?',
  hint: 'No se puede deshacer. La demo seguirá desactivada tras reiniciar.',
  deleted: 'Se eliminará',
  devices: (count) => `${count} dispositivos simulados y sus lecturas`,
  rules: (titles) => `${titles.length === 1 ? 'Regla' : 'Reglas'}: ${titles.join('; ')}`,
  sites: (names) => `${names.length === 1 ? 'Sitio' : 'Sitios'}: ${names.join('; ')}`,
  alerts: (count) => `${count} ${count === 1 ? 'alerta simulada' : 'alertas simuladas'}`,
  kept: 'Se conservará',
  ownData: 'Sus dispositivos, reglas, cuentas y ajustes',
  keptRule: {
    edited: (title) => `La regla «${title}», porque se editó. Compruebe que cubra sus dispositivos.`,
    'in-use': (title) => `La regla «${title}», porque la usa una de sus reglas. Compruebe que cubra sus dispositivos.`,
  },
  keptAlerts: (count) => `${count} ${count === 1 ? 'alerta' : 'alertas'} con activaciones de otros dispositivos`,
};

export const demoTexts = computed(() => ({ en, es })[language.value]);
