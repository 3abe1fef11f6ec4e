export type Sound = 'siren' | 'gentle' | 'rehearsal' | 'offline';

interface Note {
  readonly seconds: number;
  /** Absent for a pause. */
  readonly hz?: readonly [from: number, to: number];
}

interface Tune {
  readonly notes: readonly Note[];
  /** Overdrive: higher values approach a square wave, which is louder on a small speaker. */
  readonly drive: number;
  /** A gentle sound is quieter, and plays once instead of in a loop. */
  readonly isGentle?: boolean;
  /** Milliseconds of vibration and pause, alternating; it fits in one second. */
  readonly vibration: readonly number[];
}

const tone = (hz: number, seconds: number): Note => ({ hz: [hz, hz], seconds });

export const TUNES: Readonly<Record<Sound, Tune>> = {
  siren: {
    notes: [
      { hz: [520, 1560], seconds: 0.45 },
      { hz: [1560, 520], seconds: 0.15 },
    ],
    drive: 6,
    vibration: [800],
  },
  gentle: {
    notes: [tone(880, 0.25), { seconds: 0.1 }, tone(1175, 0.6), { seconds: 1 }],
    drive: 1,
    isGentle: true,
    vibration: [300],
  },
  // As loud as the siren at its peak, so that a test shows whether the volume is enough.
  rehearsal: {
    notes: [tone(659, 0.3), tone(831, 0.3), tone(988, 0.5), { seconds: 0.7 }],
    drive: 2,
    vibration: [150, 100, 150],
  },
  offline: {
    notes: [tone(587, 0.25), { seconds: 0.1 }, tone(392, 0.5), { seconds: 0.65 }],
    drive: 1,
    vibration: [100],
  },
};

/** Avoids a click at the edges of a note. */
const FADE_S = 0.005;
const GENTLE_GAIN = 0.5;

/** One period of a sound, as samples from -1 to 1. */
export function synthesise(sound: Sound, sampleRate: number): number[] {
  const { notes, drive, isGentle } = TUNES[sound];
  const gain = isGentle === true ? GENTLE_GAIN : 1;
  return notes.flatMap(({ seconds, hz: [from, to] = [0, 0] }) =>
    Array.from({ length: Math.round(seconds * sampleRate) }, (_, index) => {
      const time = index / sampleRate;
      const cycles = from * time + ((to - from) * time ** 2) / (2 * seconds);
      const envelope = Math.min(1, time / FADE_S, (seconds - time) / FADE_S);
      return (gain * envelope * Math.tanh(drive * Math.sin(2 * Math.PI * cycles))) / Math.tanh(drive);
    }),
  );
}
