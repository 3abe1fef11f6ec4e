import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { mayCall } from '../../api/permissions.ts';
import { SeverityBadge } from '../../components/badges.tsx';
import { pickerTexts } from '../../i18n/pickers.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { isLimitDraft } from '../rule/fields.ts';
import { MuteButtons, MuteStatus } from '../rule/mute-control.tsx';

interface RuleRowProps {
  /** Undefined for an offline switch that is not set. */
  readonly rule: RuleResource | undefined;
  readonly title: string;
  readonly path: string;
  readonly condition: string;
  readonly reload: () => void;
}

export const mayChangeRule = (rule: RuleResource): boolean => mayCall(rulesApi.update) && !rule.read_only;

const isExemption = ({ definition }: RuleResource): boolean => definition['exempt'] === true;

export const mayMuteRule = (rule: RuleResource): boolean => mayChangeRule(rule) && rule.enabled && !isExemption(rule);

export function RuleRow({ rule, title, path, condition, reload }: RuleRowProps) {
  const details = [
    condition,
    rule?.devices !== undefined && !isExemption(rule) && pickerTexts.value.devices(rule.devices),
    rule?.skipped_devices !== undefined && ruleFormTexts.value.skips(rule.skipped_devices),
  ];
  return (
    <li class="rule-row">
      <a href={path}>{title}</a>
      <p>
        {details.filter(Boolean).join(' · ')} {rule && <MuteStatus rule={rule} />}
      </p>
      <div>{rule && <RuleState rule={rule} />}</div>
      <div class="toolbar row-actions">
        {rule && mayMuteRule(rule) && (
          <MuteButtons rule={rule} target={isLimitDraft(rule.definition) ? title : undefined} onChanged={reload} />
        )}
      </div>
    </li>
  );
}

function RuleState({ rule }: { readonly rule: RuleResource }) {
  const t = texts.value.rules;
  if (!rule.enabled) return <span class="quiet">{t.disabled}</span>;
  if (isExemption(rule)) return null;
  if (rule.definition['emits'] === 'trigger') return <span class="soft">{t.trigger}</span>;
  return <SeverityBadge severity={rule.severity} status={rule.status} />;
}
