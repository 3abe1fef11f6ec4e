/** The words for outages and recurrences, in messages and in the console. */
const en = {
  places: {
    gateway: (name: string) => `Gateway ${name}`,
    broker: (name: string) => `Broker of gateway ${name}`,
    site: (name: string) => name,
    network: () => 'Sensor network',
  },
  causes: {
    gateway: (name: string) => `Gateway ${name} is offline or cannot deliver readings. Check its power and network.`,
    broker: (name: string) => `Gateway ${name} cannot connect to its broker. Check that the broker is running.`,
    site: () => 'Several devices at this site went offline together. Check its power and network.',
    network: () => 'Most devices went offline together. Check their network, and the server’s connection.',
  },
  silent: (count: number, total: number, time: string) => {
    const share = count === total ? total : `${count} of ${total}`;
    return `${share} ${total === 1 ? 'device' : 'devices'} offline since ${time}`;
  },
  reconnected: (time: string) => `The connection has been back since ${time}.`,
  back: (count: number, total: number) => (total === 1 && count === 1 ? 'device back' : `${count} of ${total} back`),
  after: (statement: string, duration: string) => `${statement} after ${duration}`,
  andMore: (names: string, count: number) => `${names} and ${count} more`,
  notWatched: (names: string) => `Not watched: ${names}.`,
  stillOffline: (names: string) => `Still offline: ${names}.`,
  notDue: (names: string, time: string) => `Not due yet: ${names} (by ${time}).`,
  unwatched: (names: string) => `In maintenance or no longer monitored: ${names}.`,
  outageBegan: (time: string) => `The outage began at ${time}.`,
  keeps: {
    crossing: (limit: string) => `keeps crossing ${limit}`,
    opening: () => 'keeps opening',
    state: (state: string) => `keeps reporting ${state}`,
    offline: () => 'keeps going offline',
    other: (headline: string) => `keeps raising “${headline}”`,
  },
  verbs: { crossing: 'Crossed', opening: 'Opened', state: 'Reported', offline: 'Went offline', other: 'Raised' },
  times: (verb: string, count: number) => `${verb} ${count} ${count === 1 ? 'time' : 'times'}`,
  backSince: (times: string, time: string) => `${times}; back since ${time}.`,
  lastTime: (what: string) => `Last time: ${what}.`,
  noRepeats: 'You will not get a message each time.',
  allClearAfter: (duration: string) => `The all-clear comes after ${duration} without a repeat.`,
  suggestDelay: 'If this is normal use, add a delay to the limit.',
};

const es: typeof en = {
  places: {
    gateway: (name) => `Pasarela ${name}`,
    broker: (name) => `Bróker de la pasarela ${name}`,
    site: (name) => name,
    network: () => 'Red de sensores',
  },
  causes: {
    gateway: (name) => `La pasarela ${name} está sin conexión o no entrega lecturas. Revise su alimentación y su red.`,
    broker: (name) => `La pasarela ${name} no puede conectarse a su bróker. Compruebe que el bróker está en marcha.`,
    site: () => 'Varios dispositivos de este sitio dejaron de enviar a la vez. Revise su alimentación y su red.',
    network: () => 'La mayoría de los dispositivos dejaron de enviar a la vez. Revise su red y la del servidor.',
  },
  silent: (count, total, time) => {
    const share = count === total ? total : `${count} de ${total}`;
    return `${share} ${total === 1 ? 'dispositivo' : 'dispositivos'} sin conexión desde las ${time}`;
  },
  reconnected: (time) => `La conexión volvió a las ${time}.`,
  back: (count, total) => (total === 1 && count === 1 ? 'dispositivo de vuelta' : `${count} de ${total} de vuelta`),
  after: (statement, duration) => `${statement} tras ${duration}`,
  andMore: (names, count) => `${names} y ${count} más`,
  notWatched: (names) => `Sin supervisión: ${names}.`,
  stillOffline: (names) => `Aún sin conexión: ${names}.`,
  notDue: (names, time) => `Aún dentro de plazo: ${names} (hasta las ${time}).`,
  unwatched: (names) => `En mantenimiento o fuera de la supervisión: ${names}.`,
  outageBegan: (time) => `El corte empezó a las ${time}.`,
  keeps: {
    crossing: (limit) => `cruza ${limit} una y otra vez`,
    opening: () => 'se abre una y otra vez',
    state: (state) => `indica ${state} una y otra vez`,
    offline: () => 'se desconecta una y otra vez',
    other: (headline) => `genera «${headline}» una y otra vez`,
  },
  verbs: { crossing: 'Cruzó', opening: 'Se abrió', state: 'Lo indicó', offline: 'Se desconectó', other: 'Ocurrió' },
  times: (verb, count) => `${verb} ${count} ${count === 1 ? 'vez' : 'veces'}`,
  backSince: (times, time) => `${times}; normal desde las ${time}.`,
  lastTime: (what) => `Última vez: ${what}.`,
  noRepeats: 'No recibirá un mensaje cada vez.',
  allClearAfter: (duration) => `Se avisará del fin tras ${duration} sin repetirse.`,
  suggestDelay: 'Si es el uso normal, añada un retardo al límite.',
};

export const GROUP_TEXTS = { en, es };
