import { computed } from '@preact/signals';
import { language } from '../texts.ts';

const en = {
  title: 'Add a phone',
  ownTitle: 'Add your phone',
  other: 'Webhook and other channels',
  chooseApp: 'Choose an app',
  connect: {
    ntfy: 'Subscribe in the ntfy app',
    telegram: 'Connect a bot',
    email: 'Enter your mail server',
    slack: 'Connect a Slack channel',
  },
  about: {
    telegram:
      'Create a bot just for Telltale with @BotFather, and send it a message. Alerts pass through Telegram’s servers.',
    email: 'Put your own address under Recipients.',
    slack: 'Create an incoming webhook in Slack, and paste its URL. Alerts pass through Slack’s servers.',
  },
  ntfy: {
    about: 'ntfy is a free app for Android and iPhone, and needs no account.',
    subscribe:
      'Install ntfy. On Android, scan the code and turn on instant delivery. On an iPhone, add the topic below in the app.',
    qrCode: 'QR code that subscribes the Android app to the topic',
    server: 'ntfy server',
    passesThrough: (host: string) =>
      `Messages pass through ${host}. Keep the topic private: whoever knows it can read and acknowledge your alerts.`,
    badServer: 'Enter the server’s address, such as https://ntfy.sh.',
    terms:
      'The terms of ntfy.sh forbid using it as the only channel for emergencies. Add a second channel, or use your own server.',
    ownServer: 'For iPhones, the server needs the settings base-url and upstream-base-url.',
    warnsIfStopped: 'If Telltale stops or loses its internet, ntfy warns this phone within 30 minutes.',
    noWarning: 'This phone will not be warned if Telltale stops.',
    localOnly:
      'The Acknowledge button works only if the phone can reach Telltale. An iPhone shows no error if it fails.',
    testLocked: 'Test again with the phone locked.',
    shownOnce: 'The topic is not shown again after you leave this form.',
  },
  noButton: 'Messages will have no Acknowledge button.',
  reason: (text: string) => `The test said: ${text}. That setting has now been turned off.`,
  save: 'Save and test',
  myPhone: 'My phone',
  phoneOf: (person: string) => `${person}’s phone`,
  followsAccount: 'It gets all alerts of your sites, at any hour, for as long as you are an operator of them.',
  ownedBy: (username: string) => `Belongs to ${username}`,
  turnOff: 'Turn off',
  turnOn: 'Turn on',
  delete: 'Delete',
  deleteTitle: (name: string) => `Delete “${name}”?`,
  useForAll: 'Use for all alerts and health notices',
  useForAlerts: 'Use for all alerts of your sites',
  addAndTest: 'Add and send a test',
  testAgain: 'Save and test again',
  preview: { title: 'Preview', latest: 'Your latest alerts, in ntfy', test: 'The test message, in ntfy' },
};

const es: typeof en = {
  title: 'Añadir un teléfono',
  ownTitle: 'Añada su teléfono',
  other: 'Webhook y otros canales',
  chooseApp: 'Elija una app',
  connect: {
    ntfy: 'Suscríbase en la app ntfy',
    telegram: 'Conecte un bot',
    email: 'Indique su servidor de correo',
    slack: 'Conecte un canal de Slack',
  },
  about: {
    telegram:
      'Cree un bot solo para Telltale con @BotFather y envíele un mensaje. Las alertas pasan por los servidores de Telegram.',
    email: 'Escriba su propia dirección en Destinatarios.',
    slack: 'Cree un webhook entrante en Slack y pegue su URL. Las alertas pasan por los servidores de Slack.',
  },
  ntfy: {
    about: 'ntfy es una app gratuita para Android y iPhone, y no requiere cuenta.',
    subscribe:
      'Instale ntfy. En Android, escanee el código y active la entrega instantánea. En un iPhone, añada en la app el tema de abajo.',
    qrCode: 'Código QR que suscribe la app de Android al tema',
    server: 'Servidor de ntfy',
    passesThrough: (host) =>
      `Los mensajes pasan por ${host}. No comparta el tema: quien lo conozca puede leer y reconocer sus alertas.`,
    badServer: 'Escriba la dirección del servidor, como https://ntfy.sh.',
    terms:
      'Las condiciones de ntfy.sh prohíben usarlo como único canal para emergencias. Añada otro canal o use un servidor propio.',
    ownServer: 'Para los iPhone, el servidor necesita los ajustes base-url y upstream-base-url.',
    warnsIfStopped:
      'Si Telltale se detiene o se queda sin internet, ntfy avisa a este teléfono en un máximo de 30 minutos.',
    noWarning: 'Este teléfono no recibirá ningún aviso si Telltale se detiene.',
    localOnly:
      'El botón Reconocer solo funciona si el teléfono puede conectarse a Telltale. Un iPhone no avisa si falla.',
    testLocked: 'Repita la prueba con el teléfono bloqueado.',
    shownOnce: 'El tema no se vuelve a mostrar al salir de este formulario.',
  },
  noButton: 'Los mensajes no tendrán el botón Reconocer.',
  reason: (text) => `La prueba indicó: ${text}. Ese ajuste ya se ha desactivado.`,
  save: 'Guarde y pruebe',
  myPhone: 'Mi teléfono',
  phoneOf: (person) => `Teléfono de ${person}`,
  followsAccount:
    'Recibe todas las alertas de sus sitios, a cualquier hora, mientras usted tenga el rol de operador en ellos.',
  ownedBy: (username) => `Pertenece a ${username}`,
  turnOff: 'Desactivar',
  turnOn: 'Activar',
  delete: 'Eliminar',
  deleteTitle: (name) => `¿Eliminar «${name}»?`,
  useForAll: 'Usar para todas las alertas y los avisos de estado',
  useForAlerts: 'Usar para todas las alertas de sus sitios',
  addAndTest: 'Añadir y enviar una prueba',
  testAgain: 'Guardar y volver a probar',
  preview: { title: 'Vista previa', latest: 'Sus últimas alertas, en ntfy', test: 'El mensaje de prueba, en ntfy' },
};

export const addPhoneTexts = computed(() => ({ en, es })[language.value]);
