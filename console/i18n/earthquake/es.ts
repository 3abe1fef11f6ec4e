import { NBSP } from '../../format/measures.ts';
import type * as en from './en.ts';

const CLASSES = [
  'Imperceptible',
  'Muy débil',
  'Débil',
  'Ligera',
  'Moderada',
  'Fuerte',
  'Muy fuerte',
  'Severa',
  'Violenta',
  'Extrema',
];

const className = (intensityClass: number): string => CLASSES[intensityClass - 1] ?? '';
const shaking = (intensityClass: number): string => `una sacudida ${className(intensityClass).toLowerCase()}`;

export const earthquake: typeof en.earthquake = {
  className,
  estimated: (magnitude, likely) => `${magnitude} (estimada${likely})`,
  likely: (low, high) => `, probablemente de ${low} a ${high}`,
  cutShort:
    'La mayoría de las estaciones quedó sin conexión mientras crecía la estimación, así que puede ser demasiado baja.',
  noMagnitude: 'Magnitud sin estimar',
  noOrigin: 'Sacudida medida, epicentro desconocido',
  expected: (intensityClass, place) => `Se espera ${shaking(intensityClass)} en ${place}.`,
  expectedIn: (intensityClass, place, seconds) =>
    `Se espera ${shaking(intensityClass)} en ${place} en ${seconds}${NBSP}s.`,
  expectedNow: (intensityClass, place) => `Se espera ${shaking(intensityClass)} en ${place} ahora.`,
  wasExpected: (intensityClass, place) => `Se esperaba ${shaking(intensityClass)} en ${place}.`,
  warnedLate: (intensityClass, place) =>
    `Se estima que ${shaking(intensityClass)} llegó a ${place} antes de este aviso.`,
  loweredTo: (intensityClass) => `Última estimación: ${className(intensityClass).toLowerCase()}.`,
  latestEstimate: (numeral) => `última estimación: ${numeral}`,
  expectedShaking: 'Sacudida esperada',
  intensityLegend: 'Intensidad esperada (MMI)',
  now: 'ahora',
  beforeWarning: 'antes del aviso',
  shaking: 'en curso',
  passed: 'ya pasó',
  sWave: 'onda S',
  epicentre: 'Epicentro',
  firstStations: 'Primeras estaciones, en orden',
  triggered: 'Activada',
  firstStation: 'primera estación',
  place: 'Lugar',
  intensity: 'Intensidad',
  warningTime: 'Tiempo de aviso',
  noWarningTime: 'ninguno',
  warningHint: 'Tiempo desde el primer aviso para el lugar hasta la llegada de la onda S, sin contar la entrega.',
  hadWarning: (place, time) => `${place} tuvo ${time} de aviso.`,
  firstExpected: (intensityClass) => `estimación inicial: ${shaking(intensityClass)}`,
  hadWarningOf: (place, time, intensityClass) =>
    `${place} tuvo ${time} de aviso (estimación inicial: ${shaking(intensityClass)}).`,
  raisedAt: 'Emitida',
  beganAt: 'Inicio',
  raisedLate: (delay) => `Esta alerta se emitió tarde, ${delay} después de la hora de sus lecturas.`,
  hadNoWarning: (place) => `La onda S llegó a ${place} antes que el aviso.`,
  sWaveReaches: (place) => `La onda S llega a ${place}`,
  located: 'Epicentro localizado',
  magnitudeIs: (magnitude) => `Estimado en ${magnitude}`,
  stations: (count) => `Se activaron ${count} estaciones`,
  stationsOf: (count, online, within) =>
    `Se activaron ${count} de ${online} estaciones en línea en un radio de ${within}`,
  quorumReachedAfter: (needed, time) => `El quórum de ${needed} se alcanzó ${time} después de la primera activación.`,
  quorumReachedAfterOrigin: (needed, time) => `El quórum de ${needed} se alcanzó ${time} después de la hora de origen.`,
  byStrongMotion: (sites) => `Activada por movimiento fuerte sostenido en ${sites} emplazamientos.`,
  triggersCorrected: 'Se corrige la hora de sus activaciones, pero no la de sus lecturas guardadas.',
  clockCorrected: (station, offset) =>
    `El reloj de ${station} iba ${offset}. Sus horas están corregidas en esta página, pero no en las formas de onda descargadas.`,
  beforeOrigin: 'Perturbación previa',
  triggeredBeforeOrigin: (device) => `${device} se activó por una perturbación anterior al sismo`,
};

export const places: typeof en.places = {
  title: 'Lugares',
  hint: 'Los avisos de sismo, los mapas y la página pública mencionan primero estos lugares. El primero es el predeterminado en las suscripciones públicas.',
  add: 'Añadir un lugar',
  search: 'Buscar una localidad',
  noTown: 'Ninguna localidad tiene ese nombre. Indique su posición.',
  editTitle: (name) => `Editar ${name}`,
  none: 'Todavía no hay lugares',
  noneHint:
    'Añada su pueblo, una escuela o un hospital. Hasta entonces, los avisos solo mencionan ciudades de 15.000 habitantes o más y capitales regionales.',
  name: 'Nombre',
  position: 'Posición',
  latitude: 'Latitud',
  longitude: 'Longitud',
  degreesHint: 'Grados decimales, negativos para el sur y el oeste.',
  isPublic: 'El nombre y la posición se ven en la página pública, si está activada.',
  save: 'Guardar',
  delete: 'Eliminar',
  saved: (name) => `Se guardó ${name}`,
  deleted: (name) => `Se eliminó ${name}`,
};

export const coverage: typeof en.coverage = {
  title: 'Cobertura',
  noRule: 'La cobertura muestra dónde puede detectar un evento una regla de quórum. No hay ninguna activa.',
  covered: (what, area) => `${what}: cobertura de ${area}`,
  notCovered: (what) => `${what}: sin cobertura`,
  soon: (seconds) => `Detectado en ${seconds} s o menos`,
  late: (seconds) => `Detectado tras más de ${seconds} s`,
  notDetected: 'No detectado, en sus zonas',
  edge: 'Límite de la cobertura',
  quorumRequirement: (k, within, online) =>
    `El quórum requiere ${k} estaciones independientes a menos de ${within} del origen. En línea: ${online}.`,
  strongMotion:
    'No se muestra la detección por movimiento fuerte. Si está activada, aún puede avisar de una sacudida fuerte, sin cuenta atrás.',
  warningTimes: 'Tiempo de aviso',
  byDistance: 'según la distancia al epicentro',
  warningHint: (seconds) =>
    `Para sismos dentro de la cobertura, de la peor dirección a la mejor. Supone ${seconds} s para la activación y la entrega.`,
  noWarning: 'ninguno',
  noneDetected: 'Sin cuenta atrás: faltan estaciones para localizar un sismo a menos de 400 km.',
  noPlaces: 'Añada un lugar para ver cuánto aviso tendría.',
  managePlaces: 'Lugares',
  range: (from, to, unit) => `${from} a ${to}${NBSP}${unit}`,
  repairs: 'Reparaciones prioritarias',
  coverageGained: 'cobertura ganada',
  gainInZones: 'ganada en sus zonas',
  areaDetectedEarlier: (area) => `${area} con detección más rápida`,
  noRepairInZones: 'Ninguna reparación mejora por sí sola la cobertura en sus zonas.',
  noRepair: 'Ninguna reparación mejora por sí sola la cobertura.',
  noSite: {
    few: 'Ninguno: hay tan pocas estaciones en línea que una más no basta.',
    covered: 'Ninguno: una sola estación no añadiría cobertura ni más área dentro del tiempo límite.',
  },
  plan: 'Probar sitios y epicentros',
  newStation: 'Mejor sitio para una estación nueva',
  mapLabel: 'Mapa de cobertura. La lista contigua contiene la misma información.',
};
