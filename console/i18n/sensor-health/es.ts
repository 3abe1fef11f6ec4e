import type { sensorHealth as en } from './en.ts';

export const sensorHealth: typeof en = {
  title: 'Estado del sensor',
  healthy: 'Sin problemas en las lecturas guardadas',
  problems: {
    overdue: {
      label: 'Métrica sin lecturas',
      cause: (value, limit, _, metric) => `Sin ${metric} desde hace ${value} s; suele llegar cada ${limit} s.`,
      fix: 'Revise el sensor y su cableado.',
    },
    stuck: {
      label: 'Sensor bloqueado',
      cause: (value) => `Los mismos valores durante ${value} s. No cuenta en la detección de sismos.`,
      fix: 'Reinicie el dispositivo y revise el cableado del sensor. Si el firmware redondea, envíe más decimales.',
    },
    scale: {
      label: 'Escala inverosímil',
      cause: (value) => `Mide ${value} m/s² en reposo; se espera 9,81, o 0 sin la gravedad.`,
      fix: 'Convierta a m/s² en el firmware y revise el rango del sensor.',
    },
    clock: {
      label: 'Desfase del reloj',
      cause: (value, limit, isAhead) =>
        `El reloj va ${value} s ${isAhead ? 'adelantado' : 'atrasado, o los mensajes tardan eso'}; la tolerancia es de ${limit} s.`,
      fix: 'Sincronice el reloj con NTP o GNSS.',
    },
    low_rate: {
      label: 'Muestreo insuficiente',
      cause: (value, limit) => `${value} muestras por segundo; la detección necesita al menos ${limit}.`,
      fix: 'Aumente la frecuencia de muestreo y envíe todas las muestras.',
    },
    noisy: {
      label: 'Ruido alto',
      cause: (value, limit) =>
        `El ruido en reposo es de ${value} m/s², más de ${limit} m/s²: no detecta sacudidas débiles.`,
      fix: 'Fije el sensor a una pared o al suelo, lejos de máquinas, y compruebe que los valores estén en m/s².',
    },
    gaps: {
      label: 'Huecos en los datos',
      cause: (value) => `Faltan muestras el ${value} % del tiempo.`,
      fix: 'Revise la alimentación, la red y los mensajes rechazados, y siga muestreando durante el envío.',
    },
    dropped: {
      label: 'Lecturas perdidas',
      cause: (value) => `La cola se desbordó en las últimas 24 horas. Lecturas perdidas desde el arranque: ${value}.`,
      fix: 'Revise la red, o dé al dispositivo una cola que aguante un corte.',
    },
    clipping: {
      label: 'Saturación',
      cause: (value) => `La señal se saturó en ${value} m/s² en las últimas 24 horas: subestima las sacudidas fuertes.`,
      fix: 'Configure un rango mayor en el sensor, de al menos ±2 g.',
    },
    battery: {
      label: 'Batería baja',
      cause: (value, limit) =>
        limit === '0'
          ? 'El dispositivo indica que su batería está baja.'
          : `La batería está al ${value} %, por debajo del ${limit} %.`,
      fix: 'Cambie o cargue la batería.',
    },
    tilt: {
      label: 'Inclinación cambiada',
      cause: (value) => `El sensor se ha inclinado ${value}°.`,
      fix: 'Compruebe que siga bien fijado. La nueva orientación se acepta a las 24 horas.',
    },
  },
  skips: {
    late: [
      'Llegaron demasiado tarde',
      'Es normal tras un corte. Si no lo hubo, envíe las lecturas en menos de un minuto y revise el reloj del dispositivo.',
    ],
    out_of_order: [
      'Llegaron después de otras más recientes',
      'Envíe las lecturas en orden y una sola vez, o configure lateness_s en la regla.',
    ],
    same_time: ['Misma hora que una lectura anterior', 'Dé a cada lectura su propia hora, con fracciones de segundo.'],
    wrong_unit: [
      'La unidad no coincide con la regla',
      'Cambie la unidad de la regla (en una fórmula, la de la entrada) o corrija la métrica con "telltale devices correct-unit".',
    ],
    not_a_number: ['No es un número ni un booleano', 'Envíe un número (v) o un booleano (vb), no un texto como "ON".'],
    missing_axis: [
      'Falta otra métrica de la regla',
      'Envíe todas las métricas de la regla en cada muestra, con 50 ms de diferencia como máximo, o quite de la regla la que falta.',
    ],
  },
  skipping: 'Una regla no puede usar sus lecturas',
  skipped: (cause) => `Una regla no puede usar estas lecturas: ${cause.toLowerCase()}`,
  skippedBy: (metric) => `Estas lecturas de ${metric} se guardan, pero no generan alertas con la regla`,
  problemEnded: 'Ya no ocurre.',
  noise: 'Ruido',
  rate: 'Muestreo',
  atRest: 'En reposo',
  tilt: 'Inclinación',
  gaps: 'Huecos recientes',
  interval: 'Intervalo de envío',
  learnedInterval: (span) => `${span} (automático)`,
  offlineAfter: 'Sin conexión tras',
  afterIntervals: 'Tres intervalos sin mensajes',
  afterUnknownInterval: 'Hasta un día sin mensajes, mientras no se aprenda o se fije su intervalo de envío',
  intervalField: 'Intervalo de envío (segundos)',
  intervalHint: 'El dispositivo queda sin conexión tras tres intervalos. Si está vacío, se aprende de sus mensajes.',
  pastAlert: 'Alerta pasada',
  pastAlertBegan: (severity) => `Se cumple la condición de alerta; gravedad máxima: ${severity.toLowerCase()}`,
  pastAlertFound: 'Detectada en lecturas atrasadas',
  pastEventFound: 'Detectada en las lecturas pendientes',
  pastEventHint:
    'El evento se detectó demasiado tarde para avisar: sus lecturas llegaron tarde, o la detección estaba detenida o atrasada. No se envió a flujos de alertas, CAP ni webhooks de máquinas.',
  pastAlertHint:
    'Las lecturas llegaron cuando ya había terminado. Se evaluaron con la regla vigente a su llegada; sus límites podían ser otros cuando se midieron. No se envió a flujos de alertas, CAP ni webhooks de máquinas.',
};
