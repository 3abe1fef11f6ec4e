import type { Network } from '../state/network.ts';

const DO_NOT_WAIT = 'If you feel shaking, do not wait for a warning.';
const NO_ESPERES = 'Si sientes que tiembla, no esperes el aviso.';

export const statusEn = {
  network: {
    loading: ['Checking…', ''],
    off: ['This page is switched off', `It gives no warnings. ${DO_NOT_WAIT}`],
    unavailable: ['No connection', `This page cannot warn you now. ${DO_NOT_WAIT}`],
    demo: ['Demonstration', 'The earthquakes on this page are simulated. It does not warn of real ones.'],
    offline: ['The sensors are offline', `Earthquakes cannot be detected now. ${DO_NOT_WAIT}`],
    offlineHere: [
      'The sensors for your place are not working',
      `Earthquakes near you cannot be detected now. ${DO_NOT_WAIT}`,
    ],
    partial: ['Some sensors are down', 'Choose your place to see whether it can be warned.'],
    sparse: [
      'Too few sensors work near your place',
      `An earthquake near you may be missed or detected late. ${DO_NOT_WAIT}`,
    ],
    undetected: ['Detection is not working', `Earthquakes cannot be detected now. ${DO_NOT_WAIT}`],
    unverified: ['Detection status unknown', `We cannot confirm that earthquakes are detected. ${DO_NOT_WAIT}`],
    uncovered: ['Your place is not covered', `It is too far from this network’s sensors to be warned. ${DO_NOT_WAIT}`],
    distant: [
      'Your place is far from the sensors',
      'They will miss earthquakes near you, and warn you only of large ones near them.',
    ],
    delayed: ['No live connection', 'On this page, a warning may be a few seconds late.'],
    working: ['Working', ''],
  } satisfies Record<Network, [title: string, hint: string]>,
  update: {
    title: 'This page has a new version.',
    hint: 'After updating, check your place. The alarm may ask for another tap before it can sound.',
    button: 'Update now',
  },
  checked: (sensors: number | null, seconds: number) =>
    `${sensors === null ? 'Checked' : `${sensors} ${sensors === 1 ? 'sensor' : 'sensors'} online, checked`} ${seconds}\u00a0s ago.`,
};

export const statusEs: typeof statusEn = {
  network: {
    loading: ['Comprobando…', ''],
    off: ['Esta página está desactivada', `No da avisos. ${NO_ESPERES}`],
    unavailable: ['Sin conexión', `Esta página no puede avisarte ahora. ${NO_ESPERES}`],
    demo: ['Demostración', 'Los sismos de esta página son simulados. No avisa de sismos reales.'],
    offline: ['Los sensores están desconectados', `Ahora no se pueden detectar sismos. ${NO_ESPERES}`],
    offlineHere: [
      'Los sensores de tu zona no funcionan',
      `Ahora no se pueden detectar sismos cerca de ti. ${NO_ESPERES}`,
    ],
    partial: ['Fallan algunos sensores', 'Elige tu lugar para saber si puede recibir avisos.'],
    sparse: [
      'Funcionan muy pocos sensores cerca de ti',
      `Un sismo cercano podría detectarse tarde o no detectarse. ${NO_ESPERES}`,
    ],
    undetected: ['La detección no funciona', `Ahora no se pueden detectar sismos. ${NO_ESPERES}`],
    unverified: ['Estado de la detección desconocido', `No podemos confirmar que se detecten sismos. ${NO_ESPERES}`],
    uncovered: [
      'Tu lugar no tiene cobertura',
      `Está demasiado lejos de los sensores de esta red para recibir avisos. ${NO_ESPERES}`,
    ],
    distant: [
      'Tu lugar está lejos de los sensores',
      'No detectarán sismos cerca de ti, y solo te avisarán de sismos grandes cerca de ellos.',
    ],
    delayed: ['Sin conexión en vivo', 'En esta página, un aviso puede llegar unos segundos tarde.'],
    working: ['Funcionando', ''],
  },
  update: {
    title: 'Hay una nueva versión de esta página.',
    hint: 'Después de actualizar, revisa tu lugar. La alarma puede pedirte otro toque para poder sonar.',
    button: 'Actualizar ahora',
  },
  checked: (sensors, seconds) =>
    `${sensors === null ? 'Comprobado' : `${sensors} ${sensors === 1 ? 'sensor' : 'sensores'} en línea, comprobado`} hace ${seconds}\u00a0s.`,
};
