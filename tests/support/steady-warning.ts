/** What the record of one earthquake on a phone must show, whatever the estimates were and however slow the machine. */
import assert from 'node:assert/strict';
import { nameSound, type PhoneRecord, type Screen } from './phone-record.ts';

const LEVELS = ['Weak', 'Light', 'Moderate', 'Strong', 'Very strong', 'Severe', 'Violent', 'Extreme'];
const [WEAK, LIGHT] = [3, 4];
const NOW_MS = 10_000;
const MAGNITUDE = /\bM ?\d|magnitude/i;

/** The intensity class; 2 while none is named. */
const levelOf = ({ text }: Screen): number =>
  WEAK + LEVELS.findIndex((level) => text.includes(`${level} shaking expected`));
/** NaN unless the screen counts down. */
const secondsOf = ({ timer }: Screen): number => Number(/^(\d+) s$/.exec(timer ?? '')?.[1]);
const warningsOf = (record: PhoneRecord): Screen[] => record.all('screen').filter(({ isWarning }) => isWarning);

function stageOf(screen: Screen): string {
  if (!screen.isWarning) return 'page';
  return secondsOf(screen) > 0 ? 'countdown' : (screen.timer ?? 'unlocated');
}

/** When each stage of the warning began, and when the page came back. */
export function milestonesOf(record: PhoneRecord) {
  const screens = record.all('screen');
  const begin = (stage: string): number => screens.find((each) => stageOf(each) === stage)?.atMs ?? NaN;
  const overMs = screens[screens.findLastIndex(({ isWarning }) => isWarning) + 1]?.atMs ?? NaN;
  return { nowMs: begin('Now'), coveredMs: begin('Stay covered'), overMs };
}

/** @param publishedMs when each version of the alert was published */
export function assertSteadyWarning(record: PhoneRecord, publishedMs: readonly number[]): void {
  const stages = record
    .all('screen')
    .map(stageOf)
    .filter((stage, index, all) => stage !== all[index - 1]);
  assert.match(stages.join(), /^page,(unlocated,)?countdown,Now,Stay covered,page$/);
  const levels = warningsOf(record).map(levelOf);
  assert.deepEqual(
    levels,
    levels.toSorted((a, b) => a - b),
    'the level fell',
  );
  assertCountdown(record, publishedMs);
  assertSounds(record);
  assertSpeech(record);

  const { overMs } = milestonesOf(record);
  for (const { text, atMs } of [...record.all('screen'), ...record.all('speech')])
    if (atMs < overMs) assert.doesNotMatch(text, MAGNITUDE);
}

function assertCountdown(record: PhoneRecord, publishedMs: readonly number[]): void {
  const screens = record.all('screen');
  const counts = screens.flatMap((screen, index) => {
    const seconds = screen.timer === 'Now' ? 0 : secondsOf(screen);
    // A starved page shows its seconds late, but it computed them after the screen before.
    const computedMs = screens[index - 1]?.atMs ?? screen.atMs;
    const missedMs = Math.min(...publishedMs.filter((ms) => ms > record.knownMs(computedMs)));
    const delayMs = Math.max(0, screen.atMs - missedMs);
    return Number.isNaN(seconds) ? [] : [{ seconds, atMs: screen.atMs, computedMs, delayMs }];
  });
  for (const [index, from] of counts.entries()) {
    for (const to of counts.slice(index + 1)) {
      assert.ok(to.seconds <= from.seconds, `the countdown rose from ${from.seconds} to ${to.seconds}`);
      const allowedMs = 2 * (to.atMs - from.computedMs + record.clockErrorMs) + from.delayMs;
      // The seconds are rounded down.
      const droppedMs = (from.seconds - to.seconds - 1) * 1000;
      assert.ok(droppedMs <= allowedMs, `the countdown dropped from ${from.seconds} to ${to.seconds}`);
    }
  }
}

/** @param stepMs how far the phone's time was moved at once */
export function assertNowEnds(record: PhoneRecord, stepMs: number): void {
  const { nowMs, coveredMs } = milestonesOf(record);
  assert.ok(coveredMs - nowMs <= NOW_MS + stepMs, `"Now" lasted ${coveredMs - nowMs} ms`);
}

function assertSounds(record: PhoneRecord): void {
  const sounds = record.all('sound').map((sound) => `${nameSound(sound)}${sound.isLooping ? ' loop' : ''}`);
  // A phone in alarm mode also complains while the sensors are offline. A reload starts the siren again.
  assert.match(`${sounds.filter((sound) => sound !== 'offline loop').join()},`, /^(?=\w)(gentle,)?(siren loop,)*$/);
  let isSirenOn = false;
  for (const event of record.events) {
    if ((event.kind === 'sound' || event.kind === 'silence') && nameSound(event) === 'siren')
      isSirenOn = event.kind === 'sound';
    if (event.kind !== 'screen') continue;
    const isAlarm = event.isWarning && levelOf(event) > (event.timer === 'Stay covered' ? LIGHT : WEAK);
    // During the countdown, a page that was reloaded may still wait for its tap.
    if (!isAlarm || event.timer === 'Now')
      assert.equal(isSirenOn, isAlarm, `the siren is ${isSirenOn ? 'on' : 'off'} at "${event.text}"`);
  }
}

function assertSpeech(record: PhoneRecord): void {
  const sentences = record
    .all('speech')
    .map(({ text }) => text)
    .filter((text) => !text.includes('alarm is not working'));
  assert.match(sentences[0] ?? '', /^earthquake! drop, cover and hold on\. .*shaking/i);
  assert.ok(sentences.filter((text) => /weak shaking/i.test(text)).length <= 1, 'weak shaking was spoken of twice');
  const seconds = sentences.flatMap((text) => /in (\d+) seconds/.exec(text)?.slice(1) ?? []).map(Number);
  assert.deepEqual(
    seconds,
    seconds.toSorted((a, b) => b - a),
    'the spoken countdown rose',
  );
}

export function assertPushes(record: PhoneRecord): void {
  const pushes = record.all('push');
  const titles = pushes.map(({ title }) => title).join('\n');
  assert.match(
    titles,
    /^Earthquake! Drop, cover and hold on\n(Update: .+\n)*There was an earthquake( \(estimated M\d\.\d\))?$/,
  );
  assert.deepEqual([pushes[0]?.isSilent, pushes.at(-1)?.isSilent], [false, true]);
  for (const { title, body } of pushes.slice(0, -1)) assert.doesNotMatch(`${title} ${body}`, MAGNITUDE);
}

/**
 * Compares two phones in one place.
 *
 * @param fromMs since when both have had the last version, and their time has been moved in step
 * @param stepMs the longest of those steps
 */
export function assertAgreement(record: PhoneRecord, other: PhoneRecord, fromMs: number, stepMs: number): void {
  const errorMs = record.clockErrorMs + other.clockErrorMs;
  const [own, others] = [milestonesOf(record), milestonesOf(other)];
  for (const name of ['nowMs', 'coveredMs', 'overMs'] as const) {
    const apartMs = Math.abs(own[name] - others[name]);
    assert.ok(apartMs <= errorMs + stepMs, `${name} is ${apartMs} ms from that of ${other.name}`);
  }
  for (const screen of warningsOf(record).filter(({ atMs }) => atMs > fromMs)) {
    const same = warningsOf(other).findLast(({ atMs }) => atMs <= screen.atMs) ?? assert.fail('no warning yet');
    const message = `"${screen.text}" while ${other.name} has "${same.text}"`;
    assert.equal(levelOf(screen), levelOf(same), message);
    assert.ok(!(Math.abs(secondsOf(screen) - secondsOf(same)) > 1 + (2 * errorMs) / 1000), message);
  }
}
