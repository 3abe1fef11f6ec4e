import { useState } from 'preact/hooks';
import type { NamedRef } from '../../../contracts/api/common.ts';
import { reportSchedulesApi } from '../../../contracts/api/endpoints/report-schedules.ts';
import type { ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import { callApi } from '../../api/api.ts';
import { hasRole } from '../../api/permissions.ts';
import { showSaved } from '../../api/show-saved.ts';
import { useApi } from '../../api/use-api.ts';
import { showToast } from '../../app/toast.tsx';
import { AsyncContent } from '../../components/async-content.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Icon } from '../../components/icon.tsx';
import { Panel } from '../../components/layout.tsx';
import { useAction } from '../../components/use-action.ts';
import { useZones } from '../../components/use-zones.ts';
import { recordTexts } from '../../i18n/records.ts';
import { scheduleTexts } from '../../i18n/report-schedules.ts';
import { REPORT_TIMEOUT_MS } from './load-report.ts';
import { createReportClock } from './report-format.ts';
import { ScheduleDialog } from './schedule-dialog.tsx';
import type { RecordSelection } from './selection.ts';
import './schedule-panel.css';

/** @param selection its devices or site are preselected in a new schedule */
export function SchedulePanel({ selection }: { readonly selection: RecordSelection }) {
  const t = scheduleTexts.value;
  const [isAdding, setAdding] = useState(false);
  const { sites } = useZones();
  const schedules = useApi(reportSchedulesApi.list, {
    enabled: hasRole('admin'),
    intervalMs: (data) => (data?.items.some(({ waiting }) => waiting > 0) === true ? 2000 : 60_000),
  });
  if (!hasRole('admin')) return null;
  const { reload } = schedules;
  const onSaved = (schedule: ReportSchedule): void => showSaved(schedules, schedule);
  const add = (
    <button class="btn" onClick={() => setAdding(true)}>
      {t.add}
    </button>
  );
  return (
    <Panel title={t.title} class="schedules" aside={add}>
      <AsyncContent from={schedules}>
        {({ items, default_time_zone: timeZone }) => (
          <>
            {items.map((schedule) => (
              <ScheduleRow key={schedule.id} schedule={schedule} sites={sites} reload={reload} onSaved={onSaved} />
            ))}
            {isAdding && (
              <ScheduleDialog
                {...{ sites, timeZone, onSaved }}
                devices={selection.devices}
                siteIds={sites.map(({ id }) => id).filter((id) => id === selection.zone)}
                onClose={() => setAdding(false)}
              />
            )}
          </>
        )}
      </AsyncContent>
    </Panel>
  );
}

interface ScheduleRowProps {
  readonly schedule: ReportSchedule;
  readonly sites: readonly NamedRef[];
  readonly reload: () => void;
  readonly onSaved: (schedule: ReportSchedule) => void;
}

function ScheduleRow({ schedule, sites, reload, onSaved }: ScheduleRowProps) {
  const t = scheduleTexts.value;
  const { id, devices, tags, last_sent_at: sentAt, waiting, failure } = schedule;
  const clock = createReportClock(schedule.time_zone);
  const [isEditing, setEditing] = useState(false);
  const { run, isBusy, error } = useAction();
  const send = async (): Promise<void> => {
    const { from, to } = await callApi(reportSchedulesApi.send, { params: { id }, timeoutMs: REPORT_TIMEOUT_MS });
    showToast(t.queued(from, to));
    reload();
  };
  const remove = async (): Promise<void> => {
    await callApi(reportSchedulesApi.delete, { params: { id } });
    reload();
  };
  const siteNames = schedule.sites.map((site) => sites.find((each) => each.id === site)?.name ?? site);
  const title = `${t.periods[schedule.period]}: ${[...siteNames, ...devices, ...tags].join(', ') || recordTexts.value.allDevices}`;
  // The stored error names a recipient by position, because addresses are encrypted.
  const address = (all: string, position: string): string => schedule.recipients[Number(position) - 1] ?? all;
  const problem = error ?? failure?.replace(/^recipient (\d+) of \d+/, address) ?? null;
  return (
    <div class="toolbar body schedule">
      <div>
        <h3>{title}</h3>
        <p>{schedule.recipients.join(', ')}</p>
        <p class="soft">
          {t.next(`${clock.time(schedule.next_at)} (${schedule.time_zone})`)} {sentAt && t.last(clock.time(sentAt))}{' '}
          {waiting > 0 && t.waiting(waiting)}
        </p>
        {problem !== null && (
          <p role="alert">
            <Icon name="moderate" /> {t.failed(problem)}
          </p>
        )}
      </div>
      <button class="btn" disabled={isBusy} onClick={() => void run(send)}>
        {t.send}
      </button>
      <button class="btn" onClick={() => setEditing(true)}>
        {t.edit}
      </button>
      <ConfirmButton label={t.delete} title={t.confirmDelete} hint={title} submitLabel={t.delete} onSubmit={remove} />
      {isEditing && (
        <ScheduleDialog
          edited={schedule}
          sites={sites}
          siteIds={schedule.sites}
          devices={devices}
          timeZone={schedule.time_zone}
          onSaved={onSaved}
          onClose={() => setEditing(false)}
        />
      )}
    </div>
  );
}
