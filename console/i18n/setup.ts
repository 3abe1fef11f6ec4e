import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  question: 'What do you monitor?',
  answers: { sensors: 'Sensors', 'cold-store': 'A cold store', earthquakes: 'Earthquakes' },
  offline: 'Alert when any device goes offline',
  proceed: 'Continue',
  effect:
    'The answer picks the checklist on Home, whether earthquake pages are offered, and whether the demo has earthquakes. It applies to everybody.',
  save: 'Save',
  change: 'Change what you monitor',
  title: 'Setup',
  progress: (done: number, total: number) => `${done} of ${total} done`,
  allSteps: 'All steps',
  nextStep: 'Next step only',
  dismiss: 'Dismiss',
  done: 'Done',
  device: {
    title: 'Add a device',
    todo: 'Register a sensor and get its key.',
    pending: 'Waiting for the first reading.',
  },
  rule: {
    title: 'Click a value to set a limit',
    todo: 'Each value of your device on Home opens its chart and its limit.',
    pending: 'None of your limits or rules is enabled.',
  },
  channel: {
    title: 'Add a channel',
    todo: 'Choose how people are notified.',
    pending: 'No enabled route uses an enabled channel yet.',
  },
  coldStore: {
    device: {
      title: 'Add a thermometer',
      todo: 'Register one for each fridge or freezer.',
      pending: 'Waiting for the first reading.',
    },
    rule: {
      title: 'Click a temperature to set its range',
      todo: 'On Home, it offers the usual ranges of a fridge and a freezer.',
      pending: 'None of your limits or rules is enabled.',
    },
    report: { title: 'Email a report', hint: 'Get the temperature record regularly, for inspections.' },
  },
  notices: {
    title: 'Get health notices',
    hint: 'Nobody is told if detection fails. Turn on health notices for a channel. For email, add your address in your profile.',
  },
  test: 'Send a test alert',
  testNeedsChannel: 'Needs a channel.',
  testVia: (channels: string) => `Sends a test message via ${channels}.`,
  town: 'Warn a town of earthquakes',
};

const es: typeof en = {
  question: '¿Qué supervisa?',
  answers: { sensors: 'Sensores', 'cold-store': 'Una cámara frigorífica', earthquakes: 'Sismos' },
  offline: 'Alertar si algún dispositivo se desconecta',
  proceed: 'Continuar',
  effect:
    'La respuesta determina la lista de pasos de Inicio, si se ofrecen las páginas de sismos y si la demo tiene sismos. Se aplica a todos.',
  save: 'Guardar',
  change: 'Cambiar qué supervisa',
  title: 'Primeros pasos',
  progress: (done, total) => `${done} de ${total} completados`,
  allSteps: 'Ver todos',
  nextStep: 'Solo el siguiente',
  dismiss: 'Ocultar',
  done: 'Hecho',
  device: {
    title: 'Añadir un dispositivo',
    todo: 'Registre un sensor y obtenga su clave.',
    pending: 'Esperando la primera lectura.',
  },
  rule: {
    title: 'Pulse un valor para fijar un límite',
    todo: 'En Inicio, cada valor de su dispositivo abre su gráfico y su límite.',
    pending: 'Ninguno de sus límites o reglas está activo.',
  },
  channel: {
    title: 'Añadir un canal',
    todo: 'Elija cómo se notifica a las personas.',
    pending: 'Ninguna ruta activa usa aún un canal activo.',
  },
  coldStore: {
    device: {
      title: 'Añadir un termómetro',
      todo: 'Registre uno por cada nevera o congelador.',
      pending: 'Esperando la primera lectura.',
    },
    rule: {
      title: 'Pulse una temperatura para fijar su rango',
      todo: 'En Inicio, ofrece los rangos habituales de una nevera y un congelador.',
      pending: 'Ninguno de sus límites o reglas está activo.',
    },
    report: {
      title: 'Enviar un informe por correo',
      hint: 'Reciba periódicamente el registro de temperaturas, para las inspecciones.',
    },
  },
  notices: {
    title: 'Recibir avisos de estado',
    hint: 'Nadie se entera si falla la detección. Active los avisos de estado en un canal. Para el correo, añada su dirección en su perfil.',
  },
  test: 'Enviar una alerta de prueba',
  testNeedsChannel: 'Requiere un canal.',
  testVia: (channels) => `Envía un mensaje de prueba por ${channels}.`,
  town: 'Avisar de sismos a una localidad',
};

export const setupTexts = computed(() => ({ en, es })[language.value]);
