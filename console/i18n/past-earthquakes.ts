import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  title: 'Past earthquakes',
  about:
    'What public stations alone would have told the town in the earthquakes that shook it most since 2010. The data centres’ terms apply, and they guarantee nothing.',
  start: 'Replay past earthquakes',
  plan: 'Back to the plan',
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
    `The warning runs until the strong shaking (S wave). Stations send each record when it is full, and it is assumed to travel ${seconds} s. Delivery to people takes longer. These results are kept for a day.`,
};

const es: typeof en = {
  title: 'Terremotos pasados',
  about:
    'Lo que las estaciones públicas por sí solas habrían avisado a la localidad en los terremotos que más se sintieron allí desde 2010. Rigen las condiciones de los centros de datos, que no garantizan nada.',
  start: 'Reproducir terremotos pasados',
  plan: 'Volver al plan',
  none: 'El catálogo no tiene terremotos utilizables de magnitud 4 o más en 300 km.',
  columns: [
    'Terremoto',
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
    `El aviso cuenta hasta la sacudida fuerte (onda S). Las estaciones envían cada registro al llenarse, y se supone que tarda ${seconds} s en llegar. Avisar a las personas lleva más tiempo. Estos resultados se conservan un día.`,
};

export const pastEarthquakeTexts = computed(() => ({ en, es })[language.value]);
