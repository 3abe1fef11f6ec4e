import {
  compareWarnings,
  isOngoing,
  type Announcement,
  type PlaceWarning,
} from '../../../core/place-warning/decide.ts';
import { toLocalWarning, wordWarning, type ResidentLanguage } from '../../../core/residents/wording.ts';
import type { Sound } from './sounds.ts';

/** Longer than a server restart or a change of network. */
const COMPLAIN_AFTER_MS = 60_000;
const COMPLAIN_EVERY_MS = 120_000;
const COMPLAINT_MS = 3000;
/** The sound has the first moment to itself, to wake the listener. The gentle signal is over by then. */
const SPEAK_AFTER_MS = 1500;
const SPEAK_EVERY_MS = 10_000;

const SECONDS = /(\d+) s\b/;
const EXCLAMATION = /^\S+! /;

const SPOKEN = {
  en: {
    second: 'one second',
    seconds: 'seconds',
    another: 'Another earthquake.',
    offline: 'The earthquake alarm is not working. It cannot warn you.',
  },
  es: {
    second: 'un segundo',
    seconds: 'segundos',
    another: 'Otro sismo.',
    offline: 'La alarma sísmica no funciona. No puede avisarte.',
  },
};

export interface Situation {
  /** Most important first. */
  readonly warnings: readonly PlaceWarning[];
  readonly place: string | undefined;
  /** False without any connection, and while the server is known to detect nothing for this place. */
  readonly canWarn: boolean;
  readonly isAfterDrill?: boolean;
  readonly isAlarmMode: boolean;
  readonly language: ResidentLanguage;
  /** The server's clock. */
  readonly nowMs: number;
  /** A monotonic clock, for intervals. */
  readonly uptimeMs: number;
}

export interface AlarmStep {
  /** What should be playing, and for how much longer. */
  readonly play?: { readonly sound: Sound; readonly forMs: number } | undefined;
  /** What to start saying now. */
  readonly say?: string | undefined;
  /** Whether there is an alarm or complaint to silence. */
  readonly isSounding: boolean;
  /** The warning whose announcement this step delivers. Store its `told` before the next step. */
  readonly announced?: PlaceWarning | undefined;
}

/** Turns warnings into sound and speech. Call `step` on every change and about once a second. */
export class AlarmPlan {
  /** What is said next. Without `announce`, it is the reminder of an alarm. */
  #speech: { readonly id: string; readonly atMs: number; readonly announce?: Announcement | undefined } | undefined;
  #signalUntilMs = 0;
  #outage: { complainAtMs: number; playsUntilMs: number; hasComplained: boolean } | undefined;

  step(situation: Situation): AlarmStep {
    const { warnings, canWarn, isAlarmMode, nowMs, uptimeMs } = situation;
    if (canWarn || !isAlarmMode) this.#outage = undefined;
    else this.#outage ??= { complainAtMs: uptimeMs + COMPLAIN_AFTER_MS, playsUntilMs: 0, hasComplained: false };

    const alarm = warnings.find(({ loudness, endsMs }) => loudness === 'act' && nowMs < endsMs);
    const announced = warnings.find(({ announce }) => announce !== undefined);
    if (announced !== undefined && announced.loudness !== 'silent') {
      const { id, purpose, announce, loudness } = announced;
      // A rehearsal says at once that it is one.
      const waitMs = purpose === 'actual' && announce !== 'stronger' ? SPEAK_AFTER_MS : 0;
      const isPending = this.#speech?.id === id && this.#speech.announce !== undefined && announce === 'stronger';
      if (!isPending) this.#speech = { id, announce, atMs: uptimeMs + waitMs };
      if (loudness === 'aware') this.#signalUntilMs = uptimeMs + SPEAK_AFTER_MS;
    } else if (this.#speech?.announce === undefined && this.#speech?.id !== alarm?.id)
      this.#speech = alarm && { id: alarm.id, atMs: uptimeMs };

    let say: string | undefined;
    if (this.#speech !== undefined && uptimeMs >= this.#speech.atMs) {
      say = spoken(this.#speech.id, this.#speech.announce, situation);
      this.#speech = alarm && { id: alarm.id, atMs: uptimeMs + SPEAK_EVERY_MS };
    }
    if (warnings.length === 0) return this.#complain(situation);
    const signalMs = this.#signalUntilMs - uptimeMs;
    const play: AlarmStep['play'] = alarm
      ? { sound: alarm.purpose === 'actual' ? 'siren' : 'rehearsal', forMs: alarm.endsMs - nowMs }
      : signalMs > 0
        ? { sound: 'gentle', forMs: signalMs }
        : undefined;
    return { isSounding: alarm !== undefined, play, say, announced };
  }

  /** Drops what was about to be said, and silences the complaint about this outage. */
  silence(): void {
    this.#speech = undefined;
    if (this.#outage?.hasComplained === true)
      this.#outage = { complainAtMs: Infinity, playsUntilMs: 0, hasComplained: false };
  }

  #complain({ language, uptimeMs }: Situation): AlarmStep {
    if (this.#outage === undefined) return { isSounding: false };
    const isDue = uptimeMs >= this.#outage.complainAtMs;
    if (isDue) {
      const complainAtMs = uptimeMs + COMPLAIN_EVERY_MS;
      this.#outage = { complainAtMs, playsUntilMs: uptimeMs + COMPLAINT_MS, hasComplained: true };
    }
    const forMs = this.#outage.playsUntilMs - uptimeMs;
    return {
      isSounding: this.#outage.hasComplained,
      play: forMs > 0 ? { sound: 'offline', forMs } : undefined,
      say: isDue ? SPOKEN[language].offline : undefined,
    };
  }
}

function spoken(id: string, announce: Announcement | undefined, situation: Situation): string | undefined {
  const { warnings, place, language, isAfterDrill, nowMs } = situation;
  const warning = warnings.find((each) => each.id === id);
  // "Cancelled" would be taken for the end of the warning that goes on.
  if (warning === undefined || (announce === 'withdrawal' && warnings.some(isOngoing))) return undefined;
  const local = toLocalWarning({ ...warning, announce }, place);
  // The seconds on the screen, which are more than those to the deadline while the countdown catches up.
  const arrivalMs = warning.seconds === undefined ? local.arrivalMs : nowMs + warning.seconds * 1000;
  const { title, body } = wordWarning({ ...local, arrivalMs, isAfterDrill }, language, nowMs);
  const { second, seconds, another } = SPOKEN[language];
  // Voices spell out capitals and unit symbols.
  const sentence = body.replace(SECONDS, (_, count: string) => (count === '1' ? second : `${count} ${seconds}`));
  const text = `${title.toLowerCase()}. ${sentence}`;
  // A weaker earthquake can lead with its countdown, and must not sound like a lower estimate of the strong one.
  const [strongest] = [...warnings].sort(compareWarnings);
  return warning === strongest ? text : `${another} ${text.replace(EXCLAMATION, '')}`;
}
