import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Limit } from '../../../contracts/api/limits.ts';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import type { LimitLevel } from '../../../core/detection/rules/exceptions.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole } from '../../api/permissions.ts';
import { showToast } from '../../app/toast.tsx';
import { valueTexts } from '../../i18n/value.ts';
import { capitalise } from '../../live/health.ts';
import { ConfirmButton } from '../dialog.tsx';
import { Checkbox } from '../form.tsx';
import { initialDraft, isBeyondDraft } from './limit-draft.ts';
import { LimitEditor } from './limit-editor.tsx';
import { describeLimit, describeLimitInForce, describeSource } from './limit-text.ts';
import { isInOtherUnit } from './probe.ts';
import type { ShownValue } from './shown-value.ts';

interface DeviceLimitEditorProps {
  readonly shown: ShownValue;
  readonly alerting: MetricAlerting;
  readonly corrections: ComponentChildren;
  readonly close: () => void;
}

/** Edits the limit of a device's value, at a level that the user chooses. */
export function DeviceLimitEditor({ shown, alerting, corrections, close }: DeviceLimitEditorProps) {
  const { device, probe, onChanged } = shown;
  const [level, setLevel] = useState<LimitLevel>('device');
  const targets = {
    device: { device: device.id, override_rules: true },
    site: { site: device.site_id ?? '' },
    all: {},
  };
  return (
    <LimitEditor
      {...{ probe, shown, alerting, onChanged, close }}
      target={targets[level]}
      reach={(isExempt, setExempt) => (
        <ReachFields
          {...{ shown, alerting, level, isExempt }}
          onLevelChange={(chosen) => {
            setLevel(chosen);
            setExempt(false);
          }}
          onExemptChange={setExempt}
          onRemoved={() => {
            onChanged();
            close();
          }}
        />
      )}
    >
      {() => corrections}
    </LimitEditor>
  );
}

interface ReachFieldsProps {
  readonly shown: ShownValue;
  readonly alerting: MetricAlerting;
  readonly level: LimitLevel;
  readonly isExempt: boolean;
  readonly onLevelChange: (level: LimitLevel) => void;
  readonly onExemptChange: (isExempt: boolean) => void;
  readonly onRemoved: () => void;
}

/** The levels at which the user may set the limit, with what is set at each. */
function ReachFields({ shown, alerting, level, isExempt, ...on }: ReachFieldsProps) {
  const t = valueTexts.value.reach;
  const { device, probe } = shown;
  const { levels, limit: inForce } = alerting;
  const writable = levels.filter(({ limit_for: each }) => each !== 'all' || hasGlobalRole('operator'));
  const isSourceListed = inForce === null || writable.some(({ limit }) => limit?.rule === inForce.rule);
  const chosen = levels.findIndex(({ limit_for: each }) => each === level);
  const own = levels[chosen]?.limit;
  const above = levels.slice(chosen + 1).flatMap(({ limit }) => limit ?? []);
  const isDeviceWatched = inForce !== null || alerting.other_rules.some(({ band }) => band !== null);
  const hasSomethingToReplace = level === 'device' ? isDeviceWatched : above.length > 0;
  const describeExtent = (each: LimitLevel, count: number): string => {
    if (each === 'device') return device.name ?? device.id;
    return each === 'site' ? t.extent.site(device.site ?? '', count) : t.extent.all(count);
  };
  const describeStanding = (limit: Limit): string => {
    if (isInOtherUnit(limit, probe)) return t.cannotAlert;
    return limit.limit_for === 'device' ? t.inForce : t.inherited;
  };
  return (
    <fieldset class="value-reach">
      <legend>{t.title}</legend>
      {writable.map(({ limit_for: each, devices, limit }) => (
        <label key={each} class="level">
          <input type="radio" name="level" checked={each === level} onChange={() => on.onLevelChange(each)} />
          <span>
            <b>{t.levels[each]}</b> <span class="soft">· {describeExtent(each, devices)}</span>
          </span>{' '}
          <span class="soft small">
            {limit !== null && limit.rule === inForce?.rule && <em>{describeStanding(limit)}</em>}{' '}
            {limit === null ? t.notSet : capitalise(describeLimit(limit, probe))}
          </span>
        </label>
      ))}
      <p class="small quiet">
        {!isSourceListed && describeLimitInForce(inForce, probe, device.site)} {t.hint}
      </p>
      <div class="value-exits">
        {level !== 'all' && hasSomethingToReplace && (
          <Checkbox label={t.exempt[level]} checked={isExempt} onToggle={on.onExemptChange} />
        )}
        {own && <a href={`/rules/${encodeURIComponent(own.rule)}`}>{t.manage}</a>}
        {own && !own.shared && (
          <RemoveButton {...{ shown, alerting }} limit={own} next={above[0]} onRemoved={on.onRemoved} />
        )}
      </div>
    </fieldset>
  );
}

interface RemoveButtonProps extends Pick<ReachFieldsProps, 'shown' | 'alerting' | 'onRemoved'> {
  readonly limit: Limit;
  /** The limit further up. */
  readonly next: Limit | undefined;
}

function RemoveButton({ shown: { device, probe }, alerting, limit, next, onRemoved }: RemoveButtonProps) {
  const t = valueTexts.value.removal;
  const kind = limit.exempt ? 'exemption' : 'limit';
  const describeFallback = (fallback: Limit): string => {
    const applies = t.fallsBack(describeSource(fallback, device.site), describeLimit(fallback, probe));
    const takesOver = limit.rule === alerting.limit?.rule && !fallback.exempt;
    const isBeyond = takesOver && isBeyondDraft(probe, initialDraft(probe, { ...alerting, limit: fallback }));
    return isBeyond ? `${applies} ${t.beyondNow}` : applies;
  };
  const remove = async (): Promise<void> => {
    await callApi(rulesApi.delete, { params: { id: limit.rule } });
    showToast(t.done[kind]);
    onRemoved();
  };
  return (
    <ConfirmButton
      class="btn bare"
      label={`${t.button[kind]}…`}
      title={t.title[kind](describeSource(limit, device.site))}
      hint={next ? describeFallback(next) : t.effect[kind]}
      submitLabel={t.button[kind]}
      onSubmit={remove}
    />
  );
}
