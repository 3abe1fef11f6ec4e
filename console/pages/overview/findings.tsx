import type { HealthFinding } from '../../../contracts/api/health.ts';
import { now } from '../../api/clock.ts';
import { hasGlobalRole, hasRole } from '../../api/permissions.ts';
import { Icon } from '../../components/icon.tsx';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { healthTexts } from '../../i18n/health.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { capitalise, health } from '../../live/health.ts';
import { isInChecklist } from './setup-checklist.tsx';

export const FINDING_ICONS = {
  problem: 'severe',
  unknown: 'silent',
  setup: 'plus',
  warning: 'warning',
  info: 'clock',
} as const;
const ROUTING_CODES = new Set([
  'notices-unreachable',
  'no-heartbeat',
  'switch-failing',
  'replies-failing',
  'no-channel',
  'no-route',
  'no-recipient',
  'channels-failing',
  'level-unrouted',
  'routes-closed',
  'summary-only',
]);
const DEVICE_CODES = new Set([
  'battery-low',
  'clocks-off',
  'devices-offline',
  'devices-in-maintenance',
  'keys-invalid',
  'readings-refused',
  'reboot-loop',
  'value-dropped',
  'tag-mismatch',
  'shared-votes',
  'too-few-sensors',
]);

function FindingRow({ finding }: { readonly finding: HealthFinding }) {
  const { level, title, cause, since, until } = finding;
  const link = linkOf(finding);
  return (
    <li class="row finding" data-level={level}>
      <Icon name={FINDING_ICONS[level]} />
      <div>
        <h3>{capitalise(title, finding.device_names)}</h3>
        <p>
          {until === undefined
            ? capitalise(cause, finding.device_names)
            : healthTexts.value.mutedUntil(formatDateTime(Date.parse(until), userLocale.value, now.value))}
          .
        </p>
        {hasRole('operator') && <Fix finding={finding} />}
      </div>
      {since !== null && (
        <time dateTime={since}>{texts.value.span(roundDuration((now.value - Date.parse(since)) / 1000))}</time>
      )}
      {link !== undefined && (
        <a class="act" href={link.to}>
          {link.text}
        </a>
      )}
    </li>
  );
}

function Fix({ finding: { level, fix } }: { readonly finding: HealthFinding }) {
  if (level === 'info') return <p>{capitalise(fix)}.</p>;
  return (
    <p>
      <b>{healthTexts.value.fix}:</b> {fix}.
    </p>
  );
}

function linkOf({ code, subject }: HealthFinding): { readonly to: string; readonly text: string } | undefined {
  const t = healthTexts.value.links;
  if (ROUTING_CODES.has(code) || subject?.type === 'route' || subject?.type === 'channel') {
    return hasRole('operator') ? { to: '/settings/channels', text: t.channels } : undefined;
  }
  if (code.startsWith('accounts-')) return { to: '/settings/people', text: t.people };
  if (code.startsWith('gateway-')) {
    const to = subject?.type === 'gateway' ? `/gateways/${subject.id}` : '/gateways';
    return hasGlobalRole('operator') ? { to, text: gatewayTexts.value.title } : undefined;
  }
  if (code === 'zone-offline') {
    return {
      to: `/devices?state=silent${subject === null ? '' : `&zone=${encodeURIComponent(subject.id)}`}`,
      text: t.devices,
    };
  }
  if (DEVICE_CODES.has(code) || /^(voter|calibration)/.test(code)) return { to: '/devices', text: t.devices };
  if (code === 'no-rule') return { to: '/rules', text: t.rules };
  return subject === null ? undefined : { to: `/rules/${encodeURIComponent(subject.id)}`, text: t.rule };
}

/** The health findings of one level that no checklist covers. */
export function Findings({ level }: { readonly level: HealthFinding['level'] }) {
  const { findings = [], finding_count: count = 0 } = health.value ?? {};
  const shown = findings.filter((finding) => finding.level === level && !isInChecklist(finding));
  const unlisted = findings.at(-1)?.level === level ? count - findings.length : 0;
  if (shown.length === 0) return null;
  return (
    <>
      <h2 class="list-heading">
        {healthTexts.value.groups[level]} <span>{shown.length}</span>
      </h2>
      <ul>
        {shown.map((finding) => (
          <FindingRow key={`${finding.code} ${finding.title} ${finding.cause}`} finding={finding} />
        ))}
        {unlisted > 0 && (
          <li class="row">
            <p class="act">{healthTexts.value.more(unlisted)}</p>
          </li>
        )}
      </ul>
    </>
  );
}
