import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  title: 'Past earthquakes',
  about:
    'What public stations alone would have told the town in the earthquakes that shook it most since 2010. The data centres’ terms apply, and they guarantee nothing.',
  start: 'Replay past earthquakes',
  plan: 'Back to the plan',
  earlier: 'These are the results of the last replay that succeeded.',
  none: 'The catalogue lists no usable earthquake of magnitude 4 or more within 300 km.',
  columns: [
    'Earthquake',
    'Date',
    'Magnitude',
    'Distance',
    'Stations',
    'Warning',
    'Expected intensity',
    'Measured intensity',
  ],
  tooLate: (seconds: string) => `Too late by ${seconds} s`,
  outcomes: {
    'not-warned': 'Not warned',
    'not-detected': 'Not detected',
    'no-data': 'No data, or too little',
  },
  noStation: 'No station with data within',
  assumed: (seconds: number) =>
    `“Warning” is the time from the alert to the arrival of the strong shaking (S wave). Stations send each record when it is full, and it is assumed to travel ${seconds} s. Delivery to people takes longer. These results are kept for a day.`,
};

const es: typeof en = {
  title: 'Sismos pasados',
  about:
    'Lo que las estaciones públicas por sí solas habrían avisado a la localidad en los sismos que más se sintieron allí desde 2010. Rigen las condiciones de los centros de datos, que no garantizan nada.',
  start: 'Reproducir sismos pasados',
  plan: 'Volver al plan',
  earlier: 'Estos son los resultados de la última reproducción que terminó bien.',
  none: 'El catálogo no tiene sismos utilizables de magnitud 4 o más en 300 km.',
  columns: [
    'Sismo',
    'Fecha',
    'Magnitud',
    'Distancia',
    'Estaciones',
    'Aviso',
    'Intensidad prevista',
    'Intensidad medida',
  ],
  tooLate: (seconds) => `${seconds} s demasiado tarde`,
  outcomes: {
    'not-warned': 'Sin aviso',
    'not-detected': 'No detectado',
    'no-data': 'Sin datos suficientes',
  },
  noStation: 'Ninguna estación con datos en',
  assumed: (seconds) =>
    `«Aviso» es el tiempo entre la alerta y la llegada de la sacudida fuerte (onda S). Las estaciones envían cada registro al llenarse, y se supone que tarda ${seconds} s en llegar. Avisar a las personas lleva más tiempo. Estos resultados se conservan un día.`,
};

export const pastEarthquakeTexts = computed(() => ({ en, es })[language.value]);
