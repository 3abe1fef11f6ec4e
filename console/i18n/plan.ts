import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  title: 'Plan',
  intro:
    'Choosing a town saves it as a place and, for admins, as a zone of 10 km. The plan is kept in this page’s link.',
  place: 'Put on the map',
  noSavedTown: 'A plan needs a town. Ask an operator with access to all zones to choose one.',
  tools: { town: 'Town', station: 'Station', epicentre: 'Epicentre' },
  put: 'Put here',
  clickHint: 'Or click the map. Click a planned station to remove it.',
  limits: (count: number, km: number) => `Limit: ${count} planned stations, within ${km} km of the town.`,
  tooFar: (km: number) => `That is over ${km} km from the town. Check the latitude and longitude.`,
  sooner:
    'Public stations often report several seconds sooner, because shaking fills their records faster. Past earthquakes show by how much.',
  cut: 'Invalid positions in the link were left out.',
  noEpicentre: 'To see the seconds of warning, choose an epicentre below.',
  tooFew: (k: number, km: number) => `No warning: it takes ${k} independent stations within ${km} km of the epicentre`,
  warning: (min: number, max: number) =>
    max === 0 ? 'No warning before the shaking' : `${min} to ${max} s of warning`,
  blind: (radius: string) =>
    `Blind zone (shaded): within at least ${radius} of the epicentre, the shaking comes first.`,
  assumptions: (k: number, s: number) =>
    `Assumes ${k} reporting stations, their delays, and ${s} s for one-second messages and delivery.`,
  higherFigure:
    'The higher figure needs a strong, shallow earthquake within about 80 km of them; otherwise they may trigger only on the slow wave, or not at all.',
  cluster: 'The stations are too close together to locate an earthquake. Spread them over tens of kilometres.',
  line: 'The stations are in a line, so they cannot tell on which side an earthquake is. Add one off the line.',
  site: 'Best next site',
  orLand: 'or the nearest land',
  noSite: 'Another site would gain little for this epicentre.',
  addSite: 'Add this site',
  planned: (number: number) => `Planned ${number}`,
  registered: ', registered',
  delay: (s: string, isMeasured?: boolean) =>
    `, public, ${s} s delay (${isMeasured ? 'measured' : 'assumed; unverified until a gateway hears it'})`,
  publicStations: 'Public stations',
  terms:
    'Telltale contacts only the data centres that an admin ticks. Their terms apply, and they guarantee nothing. Ask the network’s operator before you warn people from it.',
  catalogue: (name: string) => `${name} (earthquakes only)`,
  other: 'Another data centre',
  address: 'FDSN address, before /fdsnws',
  seedlink: 'SeedLink address (optional)',
  addCentre: 'Add data centre',
  find: 'Find public stations',
  findAgain: 'Search again',
  found: (count: number, total: number) =>
    `Stations found: ${total}.${count < total ? ` The list below has ${count} of them.` : ''}`,
  next: 'Next steps',
  past: 'See what would have happened',
  connect: 'Connect these stations',
  connectHint: (count: number) =>
    `Public stations ticked: ${count}. Nothing is trusted until an admin confirms it on the next page.`,
  noneChosen: 'To add public stations, find them above and tick them.',
  connected: (count: number) => `Connected stations (${count}) and their gateway’s command`,
  stations: 'Stations',
  retired: 'Retired. Open its device to restore it.',
  pastEpicentre: 'Epicentre of a past earthquake',
  otherEpicentre: 'Another epicentre',
  noCatalogue: 'To choose among past epicentres, also tick a data centre that lists earthquakes, such as USGS.',
  noEarthquakes: 'The catalogue lists no earthquake of magnitude 4 or more within 300 km since 2010.',
  map: 'Map of the plan',
};

const es: typeof en = {
  title: 'Plan',
  intro:
    'Al elegir una localidad se guarda como lugar y, para administradores, como zona de 10 km. El plan queda en el enlace de esta página.',
  place: 'Poner en el mapa',
  noSavedTown: 'Un plan necesita una localidad. Pida a un operador con acceso a todas las zonas que elija una.',
  tools: { town: 'Localidad', station: 'Estación', epicentre: 'Epicentro' },
  put: 'Poner aquí',
  clickHint: 'O pulse el mapa. Pulse una estación prevista para quitarla.',
  limits: (count, km) => `Límite: ${count} estaciones previstas, hasta ${km} km de la localidad.`,
  tooFar: (km) => `Está a más de ${km} km de la localidad. Revise la latitud y la longitud.`,
  sooner:
    'Las estaciones públicas suelen avisar varios segundos antes, porque la sacudida llena sus registros más rápido. Los sismos pasados muestran cuánto.',
  cut: 'Se omitieron posiciones no válidas del enlace.',
  noEpicentre: 'Para ver los segundos de aviso, elija un epicentro más abajo.',
  tooFew: (k, km) => `Sin aviso: hacen falta ${k} estaciones independientes a menos de ${km} km del epicentro`,
  warning: (min, max) => (max === 0 ? 'Sin aviso antes de la sacudida' : `De ${min} a ${max} s de aviso`),
  blind: (radius) => `Zona ciega (sombreada): al menos hasta ${radius} del epicentro, la sacudida llega antes.`,
  assumptions: (k, s) => `Supone ${k} estaciones, sus retrasos y ${s} s para mensajes de un segundo y la entrega.`,
  higherFigure:
    'La cifra mayor exige un sismo fuerte y poco profundo a menos de unos 80 km de ellas; si no, quizá solo se activen con la onda lenta, o nunca.',
  cluster: 'Las estaciones están demasiado juntas para localizar un sismo. Repártalas en decenas de kilómetros.',
  line: 'Las estaciones están alineadas y no distinguen de qué lado ocurre un sismo. Añada una fuera de la línea.',
  site: 'Mejor sitio siguiente',
  orLand: 'o la tierra más cercana',
  noSite: 'Otro sitio aportaría poco para este epicentro.',
  addSite: 'Añadir este sitio',
  planned: (number) => `Prevista ${number}`,
  registered: ', registrada',
  delay: (s, isMeasured) =>
    `, pública, ${s} s de retraso (${isMeasured ? 'medido' : 'supuesto; sin verificar hasta que la reciba una pasarela'})`,
  publicStations: 'Estaciones públicas',
  terms:
    'Telltale solo contacta con los centros de datos que marque un administrador. Rigen sus condiciones y no garantizan nada. Consulte al operador de la red antes de usarla para avisar.',
  catalogue: (name) => `${name} (solo sismos)`,
  other: 'Otro centro de datos',
  address: 'Dirección FDSN, antes de /fdsnws',
  seedlink: 'Dirección SeedLink (opcional)',
  addCentre: 'Añadir centro de datos',
  find: 'Buscar estaciones públicas',
  findAgain: 'Buscar de nuevo',
  found: (count, total) =>
    `Estaciones encontradas: ${total}.${count < total ? ` La lista tiene ${count} de ellas.` : ''}`,
  next: 'Pasos siguientes',
  past: 'Ver qué habría pasado',
  connect: 'Conectar estas estaciones',
  connectHint: (count) =>
    `Estaciones públicas marcadas: ${count}. No se confía en nada hasta que un administrador lo confirme en la página siguiente.`,
  noneChosen: 'Para añadir estaciones públicas, búsquelas arriba y márquelas.',
  connected: (count) => `Estaciones conectadas (${count}) y el comando de su pasarela`,
  stations: 'Estaciones',
  retired: 'Retirada. Abra su dispositivo para restaurarla.',
  pastEpicentre: 'Epicentro de un sismo pasado',
  otherEpicentre: 'Otro epicentro',
  noCatalogue: 'Para elegir entre epicentros pasados, marque también un centro de datos con sismos, como USGS.',
  noEarthquakes: 'El catálogo no tiene sismos de magnitud 4 o más en 300 km desde 2010.',
  map: 'Mapa del plan',
};

export const planTexts = computed(() => ({ en, es })[language.value]);
