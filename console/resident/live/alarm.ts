import { batch, computed, effect, signal, type ReadonlySignal } from '@preact/signals';
import { isAfterDrill, selectWarnings } from '../../../core/place-warning/briefing.ts';
import { isOngoing, silence, type PlaceWarning } from '../../../core/place-warning/decide.ts';
import type { Alarm, LiveFeed, ResidentChoices } from '../seams.ts';
import { AlarmPlan } from './alarm-plan.ts';
import { Speaker } from './speaker.ts';
import { keepScreenOn } from './wake-lock.ts';

const STORAGE_KEY = 'telltale-alarm-mode';
const TICK_MS = 1000;

export const isAlarmModeStored = (): boolean => withStorage((storage) => storage.getItem(STORAGE_KEY)) === 'on';
export const isAlarmMode = signal(isAlarmModeStored());

function setAlarmMode(isOn: boolean): void {
  isAlarmMode.value = isOn;
  withStorage((storage) => storage.setItem(STORAGE_KEY, isOn ? 'on' : 'off'));
}

export function createAlarm(feed: LiveFeed, choices: ResidentChoices, canWarn: ReadonlySignal<boolean>): Alarm {
  const speaker = new Speaker();
  const plan = new AlarmPlan();
  const isSounding = signal(false);
  const warnings = (): readonly PlaceWarning[] => selectWarnings(feed.earthquakes.value, feed.nowMs());

  function update(): void {
    if (!speaker.isUnlocked.value) return void (isSounding.value = false);
    const language = choices.language.value;
    const step = plan.step({
      warnings: warnings(),
      place: choices.place.value?.name,
      isAfterDrill: isAfterDrill(feed.earthquakes.value, feed.nowMs()),
      canWarn: canWarn.value,
      isAlarmMode: isAlarmMode.value,
      language,
      nowMs: feed.nowMs(),
      uptimeMs: performance.now(),
    });
    speaker.overrideMuteSwitch(isAlarmMode.value || step.isSounding || step.play !== undefined);
    speaker.play(step.play);
    if (step.say !== undefined) speaker.say(step.say, language);
    isSounding.value = step.isSounding;
    if (step.announced !== undefined) feed.setTold(step.announced.id, step.announced.told);
  }

  effect(update);
  setInterval(update, TICK_MS);
  // Any tap allows sound, so a warning is heard outside alarm mode too.
  document.addEventListener('click', () => speaker.unlock(), { capture: true });
  // An installed app may play without a tap, also after an interruption such as a call.
  const resume = (): void => {
    if (isAlarmMode.peek() && !document.hidden) speaker.unlock();
  };
  document.addEventListener('visibilitychange', resume);
  resume();

  return {
    state: computed(() => (!isAlarmMode.value ? 'off' : speaker.isUnlocked.value ? 'on' : 'needs-tap')),
    keepsScreenOn: keepScreenOn(computed(() => isAlarmMode.value || feed.earthquakes.value.some(isOngoing))),
    isSounding,
    enable() {
      speaker.unlock();
      setAlarmMode(true);
      return Promise.resolve();
    },
    disable: () => setAlarmMode(false),
    silence() {
      batch(() => {
        for (const warning of warnings()) feed.setTold(warning.id, silence(warning));
      });
      plan.silence();
      speaker.stopSpeaking();
      update();
    },
  };
}

/** Storage throws if the browser blocks it; alarm mode then lasts until the page is closed. */
function withStorage<Result>(use: (storage: Storage) => Result): Result | undefined {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}
