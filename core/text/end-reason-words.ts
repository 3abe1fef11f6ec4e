/** What messages, the console, reports and the command line call each reason for which an alert ends. */
import type { EndReason } from '../alerts/alert.ts';

type EndReasonWords = Readonly<Record<EndReason, string>>;

const en: EndReasonWords = {
  recovered: 'Resolved',
  false_alarm: 'False alarm',
  replaced: 'Moved to another rule',
  limits_changed: 'Ended by a change of limits',
  calibrated: 'Ended by a calibration',
  maintenance: 'Paused for maintenance',
  unwatched: 'No longer monitored',
  lost: 'Status unknown',
};

const es: EndReasonWords = {
  recovered: 'Resuelta',
  false_alarm: 'Falsa alarma',
  replaced: 'Pasa a otra regla',
  limits_changed: 'Terminada por un cambio de límites',
  calibrated: 'Terminada por una calibración',
  maintenance: 'En pausa por mantenimiento',
  unwatched: 'Ya no se supervisa',
  lost: 'Estado desconocido',
};

export const END_REASON_WORDS = { en, es };
