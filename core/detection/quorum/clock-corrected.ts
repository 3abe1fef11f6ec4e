import type { MotionReport } from '../../seismology/motion.ts';
import type { TriggerMessage } from './trigger.ts';

/** Moves a message's times from its station's wrong clock to the server's. */
export function withClockCorrection(message: TriggerMessage, correctionUs = 0): TriggerMessage {
  if (correctionUs === 0) return message;
  const { trigger, motion } = message;
  return {
    ...message,
    trigger: { ...trigger, onsetUs: trigger.onsetUs + correctionUs },
    ...(motion !== undefined && { motion: shiftMotion(motion, correctionUs) }),
  };
}

function shiftMotion<Report extends MotionReport>(report: Report, byUs: number): Report {
  const { onsetUs, untilUs, whole, strong, resumedUs, renewedUs } = report;
  return {
    ...report,
    onsetUs: onsetUs + byUs,
    untilUs: untilUs + byUs,
    whole: { ...whole, onsetUs: whole.onsetUs + byUs },
    ...(resumedUs !== undefined && { resumedUs: resumedUs + byUs }),
    ...(renewedUs !== undefined && { renewedUs: renewedUs + byUs }),
    ...(strong !== undefined && { strong: { ...strong, sinceUs: strong.sinceUs + byUs } }),
  };
}
