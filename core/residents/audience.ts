import type { CapStatus } from '../alerts/alert.ts';
import { DEMO_EARTHQUAKE_RULE } from '../demo/demo-rules.ts';

/** `demo`: nobody has switched the page on, and it shows the demo's exercises. */
export const PUBLIC_PAGE_MODES = ['off', 'demo', 'on'] as const;
export type PublicPageMode = (typeof PUBLIC_PAGE_MODES)[number];

/** The `rule` of a public drill. No stored rule can have this id. */
export const PUBLIC_DRILL_RULE = 'telltale:drill';
/** The `rule` of an earthquake that an admin plays on the public page. It notifies nobody. */
export const PAGE_EXERCISE_RULE = 'telltale:exercise';
export const REHEARSAL_RULES = [PUBLIC_DRILL_RULE, PAGE_EXERCISE_RULE];
/** Matches both in one scan. */
export const REHEARSAL_RULES_GLOB = 'telltale:[de]*';
/** Time from the start of a public drill to the shaking in the town. */
export const DRILL_COUNTDOWN_S = 18;

interface RuleAndStatus {
  readonly rule: string;
  readonly status: CapStatus;
}

export const isPublicDrill = ({ rule, status }: RuleAndStatus): boolean =>
  status === 'Exercise' && rule === PUBLIC_DRILL_RULE;

const DEFAULT_DRILL_CHANNELS: readonly string[] = ['mqtt', 'tasmota', 'shelly', 'fcm'];

/** Sirens and phone apps take part in public drills unless their route opts out. */
export const getsDrillsByDefault = ({ kind, preset }: { readonly kind: string; readonly preset?: unknown }): boolean =>
  DEFAULT_DRILL_CHANNELS.some((name) => name === kind || name === preset);

/** Whether an earthquake reaches the public page and, unless it is a page exercise, its push subscribers. */
export function isForResidents(mode: PublicPageMode, earthquake: RuleAndStatus): boolean {
  if (mode === 'off') return false;
  const { rule, status } = earthquake;
  if (status === 'Exercise' && REHEARSAL_RULES.includes(rule)) return true;
  return mode === 'on' ? status === 'Actual' : status === 'Exercise' && rule === DEMO_EARTHQUAKE_RULE;
}

/** Whether a real earthquake ended this drill. People are not told: "cancelled" would contradict the real warning. */
export const isInterruptedDrill = (last: RuleAndStatus & { readonly kind: string; readonly actor: string }): boolean =>
  isPublicDrill(last) && last.kind === 'cancelled' && last.actor === 'detection';
