import { signal } from '@preact/signals';
import type { AlarmStep } from './alarm-plan.ts';
import { synthesise, TUNES, type Sound } from './sounds.ts';

const DUCKED_GAIN = 0.25;
/** Full volume returns after this, even if the browser never reports the end of the speech. */
const MAX_DUCKED_S = 7;

/** Sound, speech and vibration. A sound loops and ends on the audio thread, so throttled timers cannot affect it. */
export class Speaker {
  /** False until the browser allows sound, which usually takes a tap. */
  readonly isUnlocked = signal(false);
  #output: { readonly context: AudioContext; readonly volume: GainNode } | undefined;
  #playing: { readonly sound: Sound; readonly source: AudioBufferSourceNode } | undefined;

  constructor() {
    // A tap can outlast a reload.
    if ('userActivation' in navigator && navigator.userActivation.hasBeenActive) this.unlock();
  }

  unlock(): void {
    if (this.isUnlocked.peek() || !('AudioContext' in globalThis)) return;
    if (this.#output === undefined) {
      const context = new AudioContext();
      const volume = context.createGain();
      volume.connect(context.destination);
      context.addEventListener('statechange', () => (this.isUnlocked.value = context.state === 'running'));
      this.#output = { context, volume };
    }
    this.#output.context.resume().catch(() => undefined);
    // iOS speaks later only if the first utterance came from a tap.
    if ('speechSynthesis' in globalThis) speechSynthesis.speak(new SpeechSynthesisUtterance(''));
  }

  /** On iOS, `playback` sounds despite the mute switch, but also interrupts other apps' audio. */
  overrideMuteSwitch(isOverriding: boolean): void {
    const { audioSession } = navigator as { audioSession?: { type: string } };
    if (audioSession !== undefined) audioSession.type = isOverriding ? 'playback' : 'auto';
  }

  play(wanted: AlarmStep['play']): void {
    if (this.#playing !== undefined && this.#playing.sound !== wanted?.sound) {
      this.#playing.source.stop();
      this.#playing = undefined;
      if ('vibrate' in navigator) navigator.vibrate(0);
    }
    if (wanted === undefined || this.#output === undefined) return;
    const { context, volume } = this.#output;
    const { vibration, isGentle = false } = TUNES[wanted.sound];
    if (isGentle && this.#playing !== undefined) return;
    if (this.#playing === undefined) {
      const samples = synthesise(wanted.sound, context.sampleRate);
      const buffer = context.createBuffer(1, samples.length, context.sampleRate);
      buffer.getChannelData(0).set(samples);
      const source = new AudioBufferSourceNode(context, { buffer, loop: !isGentle });
      source.connect(volume);
      source.addEventListener('ended', () => {
        if (this.#playing?.source === source) this.#playing = undefined;
      });
      source.start();
      this.#playing = { sound: wanted.sound, source };
    }
    // A later call replaces the stop time.
    this.#playing.source.stop(context.currentTime + wanted.forMs / 1000);
    if ('vibrate' in navigator) navigator.vibrate([...vibration]);
  }

  say(text: string, language: string): void {
    if (!('speechSynthesis' in globalThis)) return;
    this.stopSpeaking();
    const utterance = new SpeechSynthesisUtterance(text);
    utterance.lang = navigator.languages.find((tag) => tag.startsWith(language)) ?? language;
    // Only once it starts: a device without a voice keeps the full volume.
    utterance.addEventListener('start', () => this.#duck(MAX_DUCKED_S));
    for (const type of ['end', 'error']) utterance.addEventListener(type, () => this.#duck(0));
    speechSynthesis.speak(utterance);
  }

  stopSpeaking(): void {
    if ('speechSynthesis' in globalThis) speechSynthesis.cancel();
  }

  #duck(seconds: number): void {
    if (this.#output === undefined) return;
    const { currentTime } = this.#output.context;
    const { gain } = this.#output.volume;
    gain.cancelScheduledValues(0);
    gain.setValueAtTime(DUCKED_GAIN, currentTime).setValueAtTime(1, currentTime + seconds);
  }
}
