import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { DEMO_SENSOR_IDS } from '../../../core/demo/demo-sensors.ts';
import { levelOf } from '../../../core/detection/rules/plan-limits.ts';
import { ANY_METRIC } from '../../../core/detection/rules/rule-parts.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { Loading } from '../../components/async-content.tsx';
import { Checkbox } from '../../components/form.tsx';
import { LimitEditor } from '../../components/value/limit-editor.tsx';
import { LimitSummary } from '../../components/value/limit-summary.tsx';
import { canHaveLimits } from '../../components/value/probe.ts';
import { useShownValue } from '../../components/value/shown-value.ts';
import { DeviceName } from '../../components/value/value-panel.tsx';
import { ValueSheet } from '../../components/value/value-sheet.tsx';
import { limitTexts } from '../../i18n/limits.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { MuteStatus } from '../rule/mute-control.tsx';
import { LimitActions } from './limit-actions.tsx';
import { probeOf, siteNameOf, titleOfMetric, titleOfTarget, type ListedLimit, type Names } from './listed-limits.ts';
import { mayChangeRule } from './rule-row.tsx';

interface LimitPanelProps {
  readonly listed: ListedLimit;
  readonly names: Names;
  readonly onChange: () => void;
  readonly onClose: () => void;
}

/** The device whose readings the panel shows: the limit's own, or one that it watches. Only operators can find that out. */
async function findDevice({ metric, device, rule }: ListedLimit, signal: AbortSignal): Promise<string | undefined> {
  if (device !== undefined || metric === ANY_METRIC || rule === undefined || !mayChangeRule(rule)) return device;
  const body = { rules: [rule.definition] };
  const { items } = await callApi(rulesApi.checkSet, { query: { devices: 'true' }, body, signal });
  const watched = items[0]?.watched?.items.map((each) => each.device) ?? [];
  // The demo's alerts are exercises, which would make it seem that nobody is notified.
  return watched.find((id) => !DEMO_SENSOR_IDS.includes(id)) ?? watched[0];
}

/** The value's panel for one limit. It also works without a device that sends the value. */
export function LimitPanel({ listed, names, onChange, onClose }: LimitPanelProps) {
  const t = limitTexts.value;
  const { metric, site, device, limit = null, rule } = listed;
  const found = useResource('device', async (signal) => ({ id: await findDevice(listed, signal) }));
  const deviceId = found.data.value?.id;
  const { loaded, shown: sent } = useShownValue(deviceId, metric, limit, onChange);
  const awaited = deviceId === undefined ? found : loaded;
  const isLoading = awaited.data.value === undefined && awaited.error.value === undefined;
  const shown = sent && canHaveLimits(sent.probe) ? sent : undefined;
  const probe = shown?.probe ?? probeOf(listed, names);
  const alerting = { limit, levels: [], other_rules: [], notified: null };
  const level = levelOf(listed);
  const siteName = siteNameOf(listed, names);
  const mayChange = rule === undefined || mayChangeRule(rule);
  const ownDevice = device === undefined ? undefined : loaded.current();

  const renderExemption = (isExempt: boolean, setExempt: (isExempt: boolean) => void) =>
    level !== 'all' && (
      <div class="value-exits">
        <Checkbox label={valueTexts.value.reach.exempt[level]} checked={isExempt} onToggle={setExempt} />
      </div>
    );
  const renderBody = (close: () => void) => {
    if (isLoading) return <Loading />;
    if (!mayChange) return <LimitSummary {...{ probe, shown, alerting }} site={siteName} />;
    return (
      <LimitEditor
        {...{ probe, shown, alerting, close }}
        target={{ site, device }}
        reach={renderExemption}
        onChanged={onChange}
      >
        {(preview) => rule && limit && <LimitActions {...{ rule, limit, siteName, preview, onChange, close }} />}
      </LimitEditor>
    );
  };
  return (
    <ValueSheet
      title={titleOfMetric(metric, names)}
      subtitle={ownDevice ? <DeviceName device={ownDevice} /> : <b>{titleOfTarget(listed, names, undefined)}</b>}
      onClose={onClose}
    >
      {(close) => (
        <>
          <div class="limit-status">
            {rule && <MuteStatus rule={rule} />}
            {limit?.enabled === false && mayChange && <b>{t.isDisabled}</b>}
            {metric === ANY_METRIC && <p>{ruleFormTexts.value.offlineSwitch}</p>}
            {shown && level !== 'device' && (
              <p>
                {t.chartOf} <DeviceName device={shown.device} />
              </p>
            )}
          </div>
          {renderBody(close)}
        </>
      )}
    </ValueSheet>
  );
}
