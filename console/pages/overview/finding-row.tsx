import type { HealthFinding } from '../../../contracts/api/health.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { roundDuration } from '../../format/times.ts';
import { capitalise } from '../../live/health.ts';
import { Icon } from '../../components/icon.tsx';
import { healthTexts } from '../../i18n/health.ts';
import { texts } from '../../i18n/texts.ts';

const ICONS = { problem: 'cross', unknown: 'silent', setup: 'plus', warning: 'minor' } as const;
const ROUTING_CODES = new Set([
  'no-channel',
  'no-route',
  'no-recipient',
  'channels-failing',
  'routes-closed',
  'summary-only',
]);
const DEVICE_CODES = new Set(['clocks-off', 'devices-offline', 'shared-votes', 'too-few-sensors']);

/** A health finding's consequence, cause and fix, with a link to the page where it can be fixed. */
export function FindingRow({ finding }: { readonly finding: HealthFinding }) {
  const { level, title, cause, fix, since } = finding;
  const link = linkOf(finding);
  return (
    <li class="row finding">
      <Icon name={ICONS[level]} />
      <div>
        <h3>{capitalise(title)}</h3>
        <p>{capitalise(cause)}.</p>
        <p>
          <b>{healthTexts.value.fix}:</b> {fix}.
        </p>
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

function linkOf({ code, subject }: HealthFinding): { readonly to: string; readonly text: string } | undefined {
  const t = healthTexts.value.links;
  if (ROUTING_CODES.has(code) || subject?.type === 'route' || subject?.type === 'channel') {
    return currentUser.value?.role === 'viewer' ? undefined : { to: '/settings/channels', text: t.channels };
  }
  if (code === 'zone-offline') {
    return {
      to: `/devices?state=silent${subject === null ? '' : `&zone=${encodeURIComponent(subject.id)}`}`,
      text: t.devices,
    };
  }
  if (DEVICE_CODES.has(code) || code.startsWith('voter')) return { to: '/devices', text: t.devices };
  if (code === 'no-rule') return { to: '/rules', text: t.rules };
  return subject === null ? undefined : { to: `/rules/${encodeURIComponent(subject.id)}`, text: t.rule };
}
