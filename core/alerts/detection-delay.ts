/** An alert is late if its newest reading was older than this. */
const LATE_DETECTION_MS = { quorum: 10_000, device: 30_000 };
/** Older readings are no worker's backlog, and messages show their date. */
const MAX_DETECTION_DELAY_MS = 86_400_000;

/** @param delayMs age of the alert's newest reading when it was raised */
export const isLateDetection = (ruleKind: string, delayMs: number): boolean =>
  delayMs > LATE_DETECTION_MS[ruleKind === 'quorum' ? 'quorum' : 'device'] && delayMs < MAX_DETECTION_DELAY_MS;
