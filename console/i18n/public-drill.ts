import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  title: 'Public drill',
  hint: (seconds: number) =>
    `Residents get a warning of strong shaking in ${seconds} s, marked as a drill. It ends by itself within a few minutes, or at once if there is a real earthquake.`,
  place: 'Place that shakes',
  centre: 'Centre of the network',
  list: 'Public drills and exercises',
  kind: 'Kind',
  kinds: { operators: 'Drill for operators', public: 'Public drill', exercise: 'Exercise on the public page' },
  reaches: 'It reaches:',
  page: 'The public page, including devices in alarm mode',
  pageOff: 'The public page is off, so the drill reaches neither the page nor push subscribers.',
  switchOn: 'Switch the public page on',
  switchOnHint:
    'Once it is on, anyone can see real earthquakes and your named places, and subscribe to warnings. It stays on after the drill.',
  push: (count: number) => `Push subscribers: up to ${count}`,
  email: (count: number) => `Email subscribers who opted in: up to ${count}`,
  route: (name: string, channels: string) => `“${name}”: ${channels}`,
  noRoutes: 'Nothing else gets this drill, so no siren will sound.',
  start: 'Start public drill',
  end: 'End public drill',
  exercise: 'Exercise',
  play: 'Play as an exercise',
  playHint: 'The public page shows it at once, marked as an exercise. Pages in alarm mode chime and speak.',
  earthquake: 'Earthquake',
  linked: 'The chosen alert',
  simulated: { distance: 'Simulated, by distance', epicentre: 'Simulated, by epicentre' },
  fields: {
    distance_km: 'Distance (km)',
    lat: 'Latitude',
    lon: 'Longitude',
    magnitude: 'Magnitude',
  },
  endExercise: 'End exercise',
  alreadyRunning: 'A public drill or exercise is already running.',
  earthquakeActive: 'A real earthquake alert is active. Start the drill after it has ended.',
  states: { running: 'In progress', over: 'Completed', cancelled: 'Ended early' },
};

const es: typeof en = {
  title: 'Simulacro público',
  hint: (seconds) =>
    `Los residentes reciben un aviso de sacudida fuerte en ${seconds} s, marcado como simulacro. Termina solo en pocos minutos, o de inmediato si hay un sismo real.`,
  place: 'Lugar de la sacudida',
  centre: 'Centro de la red',
  list: 'Simulacros públicos y ejercicios',
  kind: 'Tipo',
  kinds: {
    operators: 'Simulacro para operadores',
    public: 'Simulacro público',
    exercise: 'Ejercicio en la página pública',
  },
  reaches: 'Llegará a:',
  page: 'La página pública, incluidos los dispositivos en modo alarma',
  pageOff: 'La página pública está desactivada: el simulacro no llegará a ella ni a los suscriptores push.',
  switchOn: 'Activar la página pública',
  switchOnHint:
    'Una vez activada, cualquiera puede ver los sismos reales y sus lugares con nombre, y suscribirse a los avisos. Sigue activada después del simulacro.',
  push: (count) => `Suscriptores push: hasta ${count}`,
  email: (count) => `Suscriptores por correo que lo pidieron: hasta ${count}`,
  route: (name, channels) => `«${name}»: ${channels}`,
  noRoutes: 'Nada más recibe este simulacro, así que no sonará ninguna sirena.',
  start: 'Iniciar simulacro público',
  end: 'Terminar simulacro público',
  exercise: 'Ejercicio',
  play: 'Reproducir como ejercicio',
  playHint: 'La página pública lo muestra de inmediato, marcado como ejercicio. En modo alarma, suena y habla.',
  earthquake: 'Sismo',
  linked: 'La alerta elegida',
  simulated: { distance: 'Simulado, por distancia', epicentre: 'Simulado, por epicentro' },
  fields: {
    distance_km: 'Distancia (km)',
    lat: 'Latitud',
    lon: 'Longitud',
    magnitude: 'Magnitud',
  },
  endExercise: 'Terminar ejercicio',
  alreadyRunning: 'Ya hay un simulacro público o un ejercicio en curso.',
  earthquakeActive: 'Hay una alerta de sismo real activa. Inicie el simulacro cuando termine.',
  states: { running: 'En curso', over: 'Completado', cancelled: 'Terminado antes de tiempo' },
};

export const publicDrillTexts = computed(() => (language.value === 'es' ? es : en));
