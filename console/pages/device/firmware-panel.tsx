import type { ReportedStatus } from '../../../contracts/api/reported-status.ts';
import { now } from '../../api/clock.ts';
import { Facts, type Fact } from '../../components/facts.tsx';
import { Panel } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { rolloutTexts } from '../../i18n/rollouts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

export function FirmwarePanel({ status }: { readonly status: ReportedStatus }) {
  const t = texts.value.firmware;
  const { update, config_failed: refused, problems, rssi_dbm: rssi, queue_dropped: dropped = 0 } = status;
  const words = new Map(Object.entries(t.words));
  const list = (...parts: (string | undefined)[]): string =>
    parts.flatMap((part) => (part === undefined ? [] : (words.get(part) ?? part))).join(', ');
  const receivedMs = Date.parse(status.received_at);
  const booted = formatDateTime(receivedMs - status.uptime_s * 1000, userLocale.value, now.value);
  const isLooping = problems.includes('reboot-loop');
  const mark = (text: string, isProblem: boolean) => <span class={isProblem ? 'bad' : undefined}>{text}</span>;
  const boot = `${list(booted, status.reset_cause)}${isLooping ? `. ${t.problems['reboot-loop']}` : ''}`;
  const facts: readonly Fact[] = [
    [t.version, `${status.firmware} (${status.board})`],
    [t.update, update && mark(list(update.version, update.state, update.reason), problems.includes('update-failed'))],
    [t.config, refused && mark(list('failed', refused.reason), true)],
    [t.lastBoot, mark(boot, isLooping)],
    [t.signal, rssi === undefined ? undefined : `${formatNumber(rssi, userLocale.value.locale)} dBm`],
    [t.clock, list(status.clock)],
    [t.dropped, dropped > 0 ? formatNumber(dropped, userLocale.value.locale) : undefined],
  ];
  const age = texts.value.ago(roundDuration(Math.max(0, now.value - receivedMs) / 1000));
  return (
    <Panel id="firmware" title={t.title} aside={t.reported(age)}>
      <Facts class="body" items={facts} />
      <p class="soft body">
        {rolloutTexts.value.howToStart} <code>telltale rollouts start</code>.
      </p>
    </Panel>
  );
}
