import { useState } from 'preact/hooks';
import { rolloutsApi } from '../../../contracts/api/endpoints/rollouts.ts';
import type { Rollout, RolloutChange, RolloutUpdate } from '../../../contracts/api/rollouts.ts';
import { callApi } from '../../api/api.ts';
import { hasGlobalRole, hasRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { AsyncContent } from '../../components/async-content.tsx';
import { DateTime } from '../../components/badges.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import { rolloutTexts } from '../../i18n/rollouts.ts';

const [ACTIVE_INTERVAL_MS, IDLE_INTERVAL_MS] = [3000, 30_000];
const RECENT_MS = 7 * 86_400_000;

const isOpen = ({ state }: Rollout): boolean => state !== 'done' && state !== 'cancelled';

/** The unfinished rollouts, and the latest one for a week. Renders nothing if there are none. */
export function RolloutsPanel() {
  const rollouts = useApi(rolloutsApi.list, {
    intervalMs: (page) => (page?.items.some(isOpen) ? ACTIVE_INTERVAL_MS : IDLE_INTERVAL_MS),
  });
  const shown = (rollouts.data.value?.items ?? []).filter(
    (each, index) =>
      isOpen(each) || each.counts.updating > 0 || (index === 0 && Date.now() - Date.parse(each.created_at) < RECENT_MS),
  );
  if (shown.length === 0) return null;
  return (
    <Panel title={rolloutTexts.value.title} class="rollouts">
      {shown.map((rollout) => (
        <RolloutRow key={rollout.id} rollout={rollout} onChanged={rollouts.reload} />
      ))}
      <p class="soft body">
        {rolloutTexts.value.howToStart} <code>telltale rollouts start</code>.
      </p>
    </Panel>
  );
}

function RolloutRow({ rollout, onChanged }: { readonly rollout: Rollout; readonly onChanged: () => void }) {
  const t = rolloutTexts.value;
  const { id, change, state, waiting_for: waitingFor, counts } = rollout;
  const [isExpanded, setExpanded] = useState(false);
  const details = useApi(rolloutsApi.get, { params: { id }, enabled: isExpanded, intervalMs: ACTIVE_INTERVAL_MS });
  const setState = async (to: RolloutUpdate['state']): Promise<void> => {
    await callApi(rolloutsApi.update, { params: { id }, body: { state: to } });
    onChanged();
  };
  const needsAdmin = change.firmware !== undefined || change.servers !== undefined || rollout.allow_quorum_gap;
  const total = counts.pending + counts.updating + counts.done + counts.failed;
  const explain = (reason: string): string =>
    reason === 'unsupported' && change.firmware ? t.noFirmwareKey : (t.reasons[reason] ?? t.refused(reason));
  return (
    <article>
      <div>
        <h3>{describeChange(change)}</h3>
        <p class={state === 'stopped' ? 'failed' : 'soft'}>
          {waitingFor === null ? t.states[state] : t.waiting[waitingFor]} · <DateTime at={rollout.created_at} /> ·{' '}
          <code>{id}</code>
        </p>
      </div>
      <label>
        <progress value={counts.done} max={Math.max(1, total)} /> {t.progress(counts.done, total)}
        {counts.failed > 0 && `, ${t.failed(counts.failed)}`}
      </label>
      <div class="toolbar">
        <button class="btn" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
          {t.devices}
        </button>
        {isOpen(rollout) && (needsAdmin ? hasGlobalRole('admin') : hasRole('operator')) && (
          <>
            <button
              class="btn"
              onClick={() => void withErrorToast(setState)(state === 'running' ? 'paused' : 'running')}
            >
              {state === 'running' ? t.pause : t.resume}
            </button>
            <ConfirmButton
              {...{ label: t.cancel, title: t.cancel, submitLabel: t.cancel, hint: t.cancelHint, cancelLabel: t.back }}
              onSubmit={() => setState('cancelled')}
            />
          </>
        )}
      </div>
      {isExpanded && (
        <AsyncContent from={details}>
          {({ devices }) => (
            <Table columns={t.columns}>
              {devices.map(({ id: device, state: result, reason }) => (
                <tr key={device} class={result}>
                  <td>
                    <a href={`/devices/${encodeURIComponent(device)}`}>{device}</a>
                  </td>
                  <td>{t.results[result]}</td>
                  <td>{reason !== null && explain(reason)}</td>
                </tr>
              ))}
            </Table>
          )}
        </AsyncContent>
      )}
    </article>
  );
}

function describeChange({ firmware, restart, ...settings }: RolloutChange): string {
  const t = rolloutTexts.value;
  if (firmware !== undefined) return `Firmware ${firmware.board} ${firmware.version}`;
  const units = { sample_rate_hz: ' Hz', send_interval_ms: ' ms', servers: '' };
  const values = (['sample_rate_hz', 'send_interval_ms', 'servers'] as const).flatMap((name) => {
    const value = settings[name];
    const text = value === null ? t.provisioned : [value].flat().join(', ') + units[name];
    return value === undefined ? [] : [`${t.changes[name]}: ${text}`];
  });
  return [...values, ...(restart ? [t.changes.restart] : [])].join(' · ');
}
