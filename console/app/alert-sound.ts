import { signal } from '@preact/signals';
import { ifNewCause } from '../live/active-alerts.ts';
import { latestTransition } from '../live/live-alerts.ts';

const STORAGE_KEY = 'telltale-alert-sound';
const TONE_S = 0.25;
const ACTUAL_TONES_HZ = [880, 660, 880, 660, 880, 660];
const EXERCISE_TONES_HZ = [660];
/** An alert storm sounds once per interval. */
const MIN_INTERVAL_MS = 5000;

export const isAlertSoundOn = signal(localStorage.getItem(STORAGE_KEY) === 'on');

/** Switching it on plays the sound, so that the user can set the volume. */
export function setAlertSound(isOn: boolean): void {
  localStorage.setItem(STORAGE_KEY, isOn ? 'on' : 'off');
  isAlertSoundOn.value = isOn;
  if (isOn) play(ACTUAL_TONES_HZ);
}

/** Returns a function that unsubscribes. */
export function soundNewAlerts(): () => void {
  const before = latestTransition.peek();
  const playedMs = new Map<string, number>();
  return latestTransition.subscribe((alert) => {
    if (alert === before || alert?.kind !== 'raised' || !isAlertSoundOn.peek()) return;
    ifNewCause(alert, () => {
      if (performance.now() - (playedMs.get(alert.status) ?? -Infinity) < MIN_INTERVAL_MS) return;
      playedMs.set(alert.status, performance.now());
      play(alert.status === 'Actual' ? ACTUAL_TONES_HZ : EXERCISE_TONES_HZ);
    });
  });
}

/** Each sound has its own context: one that the browser blocks is closed, and cannot play late. */
function play(tonesHz: readonly number[]): void {
  const context = new AudioContext();
  const oscillator = new OscillatorNode(context, { type: 'triangle' });
  for (const [index, hz] of tonesHz.entries()) oscillator.frequency.setValueAtTime(hz, index * TONE_S);
  oscillator.connect(new GainNode(context, { gain: 0.4 })).connect(context.destination);
  oscillator.start();
  oscillator.stop(tonesHz.length * TONE_S);
  setTimeout(() => void context.close(), (tonesHz.length * TONE_S + 1) * 1000);
}
