import { computed } from '@preact/signals';
import { language } from './texts.ts';

const en = {
  title: 'Download for seismological tools',
  formats: { miniseed: 'Waveforms (miniSEED)', stationxml: 'Stations (StationXML)', quakeml: 'Event (QuakeML)' },
  started: 'The download has started.',
  recordingUntil: (time: string) =>
    `Recording continues until ${time}. Download again then for the complete waveforms.`,
  stationsPending: 'Only the stations that triggered are listed so far. Download again in a minute for the others.',
  partlyDeleted: 'The earliest readings are past their retention period and may be missing.',
  errors: {
    'readings-deleted': 'The readings of this earthquake were deleted after their retention period.',
    'readings-pending': 'The readings of this earthquake are not stored yet. Try again in a minute.',
    'nothing-to-export': 'None of the stations that you can see has waveforms of this earthquake.',
  },
};

const es: typeof en = {
  title: 'Descargar para programas de sismología',
  formats: {
    miniseed: 'Formas de onda (miniSEED)',
    stationxml: 'Estaciones (StationXML)',
    quakeml: 'Evento (QuakeML)',
  },
  started: 'La descarga ha comenzado.',
  recordingUntil: (time) =>
    `El registro continúa hasta las ${time}. Vuelva a descargar entonces para obtener las formas de onda completas.`,
  stationsPending:
    'Por ahora solo figuran las estaciones que se activaron. Vuelva a descargar en un minuto para obtener las demás.',
  partlyDeleted: 'Las primeras lecturas superaron su periodo de retención y pueden faltar.',
  errors: {
    'readings-deleted': 'Las lecturas de este sismo se eliminaron al terminar su periodo de retención.',
    'readings-pending': 'Las lecturas de este sismo aún no se han guardado. Inténtelo de nuevo en un minuto.',
    'nothing-to-export': 'Ninguna de las estaciones que usted puede ver tiene formas de onda de este sismo.',
  },
};

export const seismicExportTexts = computed(() => ({ en, es })[language.value]);
