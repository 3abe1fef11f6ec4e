const en = {
  titles: { weekly: 'Weekly monitoring report', monthly: 'Monthly monitoring report' },
  sites: (names: readonly string[]) => `${names.length === 1 ? 'Site' : 'Sites'}: ${names.join(', ')}`,
  range: (from: string, to: string) => `${from} to ${to}`,
  verdict: (devices: number, flagged: number) =>
    flagged === 0
      ? 'No alerts, values out of range or data gaps.'
      : `Devices to review: ${flagged} of ${devices}, marked ▲.`,
  expired: 'Part of this period is past its retention period, so figures may be incomplete.',
  open: 'Open the full report',
  limits: 'Limits',
  atLeast: (value: string) => `at least ${value}`,
  atMost: (value: string) => `at most ${value}`,
  later: ', then ',
  none: 'None',
  readings: 'Readings',
  noProbe: 'No watched numeric metric',
  notInService: 'Not in service in this period',
  min: 'Minimum',
  max: 'Maximum',
  mean: 'Mean',
  mkt: 'Mean kinetic temperature (MKT) of the period, not for judging an excursion',
  mkt24h: (start: string) => `24-hour MKT, excursion of ${start}`,
  covered: (time: string) => ` (readings cover ${time})`,
  otherMkts: 'Further excursions, none with a higher MKT',
  outOfRange: 'Time out of range',
  excursions: 'Excursions',
  gaps: 'Data gaps',
  calibration: 'Calibration',
  calibrated: (on: string, due: string) => `${on}, due ${due}`,
  noCalibration: 'None recorded for this period',
  recordedLater: (dates: string) => `Recorded later, offset not applied: ${dates}`,
  overdue: 'Overdue',
  otherAlerts: 'Other alerts',
  pauses: 'Maintenance or muted rules',
  footer:
    'An admin scheduled this email in Telltale, under Devices, Records. If you do not want it, ask them to stop it.',
};

const es: typeof en = {
  titles: { weekly: 'Informe semanal de control', monthly: 'Informe mensual de control' },
  sites: (names) => `${names.length === 1 ? 'Sitio' : 'Sitios'}: ${names.join(', ')}`,
  range: (from, to) => `${from} a ${to}`,
  verdict: (devices, flagged) =>
    flagged === 0
      ? 'Sin alertas, valores fuera de rango ni interrupciones de datos.'
      : `Dispositivos por revisar: ${flagged} de ${devices}, marcados con ▲.`,
  expired: 'Parte de este periodo superó su plazo de conservación, así que las cifras pueden estar incompletas.',
  open: 'Abrir el informe completo',
  limits: 'Límites',
  atLeast: (value) => `al menos ${value}`,
  atMost: (value) => `como máximo ${value}`,
  later: ', después ',
  none: 'No hay',
  readings: 'Lecturas',
  noProbe: 'Ninguna métrica numérica vigilada',
  notInService: 'No estaba en servicio en este periodo',
  min: 'Mínimo',
  max: 'Máximo',
  mean: 'Media',
  mkt: 'Temperatura cinética media (MKT) del periodo, no apta para evaluar una desviación',
  mkt24h: (start) => `MKT de 24 horas, desviación del ${start}`,
  covered: (time) => ` (las lecturas cubren ${time})`,
  otherMkts: 'Otras desviaciones, ninguna con mayor MKT',
  outOfRange: 'Tiempo fuera de rango',
  excursions: 'Desviaciones',
  gaps: 'Interrupciones de datos',
  calibration: 'Calibración',
  calibrated: (on, due) => `${on}, vence el ${due}`,
  noCalibration: 'Ninguna registrada para este periodo',
  recordedLater: (dates) => `Registrada después, sin aplicar su corrección: ${dates}`,
  overdue: 'Vencida',
  otherAlerts: 'Otras alertas',
  pauses: 'Mantenimiento o reglas silenciadas',
  footer:
    'Un administrador programó este correo en Telltale, en Dispositivos, Registros. Pídale que lo detenga si no lo desea.',
};

export const REPORT_TEXTS = { en, es };
