import { useEffect } from 'preact/hooks';
import type { HealthFinding } from '../../../contracts/api/health.ts';
import { hasRole } from '../../api/permissions.ts';
import { Icon } from '../../components/icon.tsx';
import { healthTexts } from '../../i18n/health.ts';
import { areFindingsOpen, capitalise, health } from '../../live/health.ts';
import { FINDING_ICONS, Findings } from '../overview/findings.tsx';
import { isInChecklist } from '../overview/setup-checklist.tsx';

const LEVELS: readonly HealthFinding['level'][] = ['problem', 'unknown', 'warning', 'setup', 'info'];

/**
 * One line that names the most important finding, and opens all of them. A viewer can fix nothing, but must still learn
 * that alerts may not be raised.
 */
export function Advice() {
  const isOpen = areFindingsOpen.value;
  useEffect(() => () => void (areFindingsOpen.value = false), []);
  const levels = hasRole('operator') ? LEVELS : LEVELS.slice(0, 1);
  const findings = health.value?.findings.filter((finding) => !isInChecklist(finding)) ?? [];
  const [first, ...others] = levels.flatMap((level) => findings.filter((finding) => finding.level === level));
  if (first === undefined) return null;
  // Rules that cannot fire are only symptoms of several devices that are offline in one place.
  const outage = findings.find(({ details }) => details?.kind === 'silent-devices' && details.silent > 1);
  const lead = first.code === 'devices-offline' ? (outage ?? first) : first;
  return (
    <>
      <button
        class="pill advice"
        data-finding={first.level}
        aria-expanded={isOpen}
        onClick={() => (areFindingsOpen.value = !isOpen)}
      >
        <Icon name={FINDING_ICONS[first.level]} />
        <span>{capitalise(lead.title, lead.device_names)}</span>
        {others.length > 0 && <b>{healthTexts.value.andMore(others.length)}</b>}
        <Icon name="next" />
      </button>
      {isOpen && (
        <div class="panel findings">
          {levels.map((level) => (
            <Findings key={level} level={level} />
          ))}
        </div>
      )}
    </>
  );
}
