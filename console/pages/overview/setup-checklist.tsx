import { computed } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import { channelsApi } from '../../../contracts/api/endpoints/channels.ts';
import type { HealthFinding } from '../../../contracts/api/health.ts';
import type { SetupProgress } from '../../../contracts/api/overview.ts';
import type { Channel } from '../../../contracts/api/notifications.ts';
import { isSirenChannel } from '../../../contracts/operations/siren-channels.ts';
import { callApi } from '../../api/api.ts';
import { describeError, showToast } from '../../app/toast.tsx';
import { sendChannelTest } from '../../components/send-channel-test.ts';
import { setupTexts } from '../../i18n/setup.ts';
import { texts } from '../../i18n/texts.ts';
import { health } from '../../live/health.ts';
import { monitors, overview } from '../../live/overview.ts';
import { Checklist, generalDismissal, Step } from './checklist.tsx';
import { MonitorsQuestion } from './monitors-question.tsx';
import { TownChecklist, isTownShown, useTownSetup } from './town-checklist.tsx';

const LINKS = {
  device: { todo: '/devices#add', pending: '/devices' },
  // A limit is set on Home itself.
  rule: { todo: undefined, pending: '/rules' },
  channel: { todo: '/settings/channels', pending: '/settings/channels' },
} as const;

const { flag: isDismissed, set: dismiss } = generalDismissal;

/** An extra step, once there is a channel and for as long as health notices reach nobody. */
const needsNotices = computed(() => health.value?.findings.some(({ code }) => code === 'notices-unreachable') === true);

function countSteps({ device, rule, channel, test_alert: test, report }: SetupProgress) {
  const states = [device, rule, channel, test, report].filter((state) => state !== undefined);
  return { done: states.filter((state) => state === 'done').length, total: states.length + Number(needsNotices.value) };
}

/** An installation that already has devices of its own is not asked. */
const isAsking = computed(() => monitors.value === undefined && overview.value?.setup?.device === 'todo');

const isComplete = computed(() => {
  const setup = overview.value?.setup ?? undefined;
  if (setup === undefined) return false;
  const { done, total } = countSteps(setup);
  return done === total;
});

const isGeneralShown = computed(() => {
  const isAdmin = (overview.value?.setup ?? undefined) !== undefined;
  return isAdmin && !isComplete.value && !isDismissed.value;
});

/** The findings that a checklist on the page already covers. */
export const isInChecklist = ({ code, level }: HealthFinding): boolean =>
  (!isTownShown.value && isGeneralShown.value && code === 'notices-unreachable') ||
  ((isTownShown.value || isGeneralShown.value) && level === 'setup' && (code === 'no-rule' || code === 'no-channel'));

/** The first steps of a new installation, for global admins: what it monitors, and then the checklist for that. */
export function SetupChecklist({ onChange }: { readonly onChange: () => void }) {
  const setup = overview.value?.setup ?? undefined;
  const isFinished = isComplete.value && health.value !== undefined;
  // Once complete, it must not return when old deliveries are deleted. Health reports later problems.
  useEffect(() => {
    if (isFinished) dismiss();
  }, [isFinished]);
  const town = useTownSetup(setup !== undefined);
  if (setup === undefined) return null;
  if (isAsking.value) return <MonitorsQuestion onAnswered={onChange} />;
  if (isTownShown.value) return <TownChecklist onChange={town.reload} />;
  return isGeneralShown.value ? <GeneralChecklist setup={setup} onChange={onChange} /> : null;
}

function GeneralChecklist({ setup, onChange }: { readonly setup: SetupProgress; readonly onChange: () => void }) {
  const t = setupTexts.value;
  const words = monitors.value === 'cold-store' ? { ...t, ...t.coldStore } : t;
  const { report } = t.coldStore;
  return (
    <Checklist title={t.title} {...countSteps(setup)} onDismiss={dismiss}>
      {(['device', 'rule', 'channel'] as const).map((step) => {
        const state = setup[step];
        const { title } = words[step];
        if (state === 'done') return <Step state="done" key={step} title={title} />;
        return <Step key={step} state={state} href={LINKS[step][state]} title={title} hint={words[step][state]} />;
      })}
      {setup.test_alert === 'done' ? (
        <Step state="done" title={t.test} />
      ) : (
        <TestStep setup={setup} onSent={onChange} />
      )}
      {needsNotices.value && <Step state="todo" href={LINKS.channel.todo} {...t.notices} />}
      {setup.report === 'done' && <Step state="done" title={report.title} />}
      {setup.report === 'todo' && <Step state="todo" href="/records" {...report} />}
    </Checklist>
  );
}

/** Limits how many recipients one click can reach. */
const MAX_TESTED_CHANNELS = 3;

/** Nobody expects this button to sound a siren. */
const testUnlessSiren = async (channel: Channel): Promise<string> =>
  isSirenChannel({ kind: channel.kind, preset: channel.settings.preset })
    ? texts.value.channels.sirenNotTested(channel.name)
    : (await sendChannelTest(channel)).text;

function TestStep({ setup, onSent }: { readonly setup: SetupProgress; readonly onSent: () => void }) {
  const t = setupTexts.value;
  const [isSending, setSending] = useState(false);
  const [outcome, setOutcome] = useState<string>();
  const channels = setup.channels.slice(0, MAX_TESTED_CHANNELS);
  const send = async (): Promise<void> => {
    setSending(true);
    const outcomes = await Promise.all(
      channels.map(({ id }) => callApi(channelsApi.get, { params: { id } }).then(testUnlessSiren).catch(describeError)),
    );
    setOutcome(outcomes.join(' '));
    // The checklist disappears after a success, and the outcome with it.
    showToast(outcomes.join(' '));
    setSending(false);
    onSent();
  };
  const hint = channels.length === 0 ? t.testNeedsChannel : t.testVia(channels.map(({ name }) => name).join(', '));
  const button = (
    <button class="link" disabled={isSending} onClick={() => void send()}>
      {t.test}
    </button>
  );
  const progress = isSending ? texts.value.channels.sendingTest : outcome;
  return <Step state="todo" title={channels.length === 0 ? t.test : button} hint={progress ?? hint} />;
}
