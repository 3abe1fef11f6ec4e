import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { recordsApi } from '../../../contracts/api/endpoints/records.ts';
import { MAX_REPORT_DAYS, MAX_REPORT_DEVICES, type Report } from '../../../contracts/api/records.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { callApi } from '../../api/api.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { describeError } from '../../app/toast.tsx';
import { BehindMore } from '../../components/behind-more.tsx';
import { DevicePicker, MetricPicker } from '../../components/fleet-pickers.tsx';
import { downloadUrl } from '../../components/files.ts';
import { Checkbox, Form, SelectField, TextField } from '../../components/form.tsx';
import { PageLayout, Panel } from '../../components/layout.tsx';
import { useAction } from '../../components/use-action.ts';
import { useZones } from '../../components/use-zones.ts';
import { zoneOptionsOf } from '../../components/zone-fields.tsx';
import { listTimeZones, toLocalDate } from '../../format/days.ts';
import { formatNumber } from '../../format/measures.ts';
import { recordTexts } from '../../i18n/records.ts';
import { userLocale } from '../../i18n/texts.ts';
import { isColdStoreReport } from '../../live/cold-store.ts';
import { listAllDeviceIds, loadEmptyZoneReport, loadReport, withoutDevicesRetiredEarlier } from './load-report.ts';
import { ReportActions } from './report-actions.tsx';
import { ReportDocument } from './report-document.tsx';
import { createReportClock } from './report-format.ts';
import { SchedulePanel } from './schedule-panel.tsx';
import { PERIOD_PRESETS, presetPeriod, readSelection, type RecordSelection } from './selection.ts';
import './records.css';

/** A problem with the selection; its message is shown as it is. */
class SelectionError extends Error {}

export function RecordsPage() {
  const t = recordTexts.value;
  const { locale, timeZone: ownZone } = userLocale.value;
  const selection = readSelection(currentUrl.value.searchParams, ownZone, Date.now());
  const key = JSON.stringify(selection);
  const [separator, setSeparator] = useState(formatNumber(1.5, locale, 1).includes(',') ? 'semicolon' : 'comma');
  const [report, setReport] = useState<Report>();
  const [isColdStoreChosen, setColdStoreChosen] = useState<boolean>();
  const isColdStore = isColdStoreChosen ?? (report !== undefined && isColdStoreReport(report));
  const [status, setStatus] = useState('');
  const loading = useRef(new AbortController());
  const { run, isBusy, error } = useAction((each) =>
    each instanceof SelectionError ? each.message : describeError(each),
  );
  // A report must never be printed under a selection that it does not match.
  useEffect(() => {
    setReport(undefined);
    setStatus('');
    return () => loading.current.abort();
  }, [key]);

  const download = async (): Promise<void> => {
    checkPeriod(selection);
    const { devices, zone, metrics, from, to, timeZone } = selection;
    const body = {
      from,
      to,
      time_zone: timeZone,
      separator: separator === 'semicolon' ? 'semicolon' : 'comma',
      ...(devices.length > 0 && { device: devices }),
      ...(zone !== undefined && { zone }),
      ...(metrics.length > 0 && { metric: metrics }),
    } as const;
    const link = await callApi(recordsApi.createLink, { body });
    downloadUrl(link.url);
    const expired = link.retained_from && t.readingsExpired(createReportClock(timeZone).time(link.retained_from));
    setStatus(`${t.downloadStarted} ${expired ?? ''}`);
  };
  const showReport = async (): Promise<void> => {
    checkPeriod(selection);
    if (Date.parse(selection.to) - Date.parse(selection.from) >= MAX_REPORT_DAYS * DAY_MS) {
      throw new SelectionError(t.tooLong(MAX_REPORT_DAYS));
    }
    const { signal } = (loading.current = new AbortController());
    setReport(undefined);
    try {
      const devices = selection.devices.length > 0 ? selection.devices : await listAllDeviceIds(selection.zone, signal);
      if (devices.length === 0) {
        const ofErased = await loadEmptyZoneReport(selection, signal);
        if (ofErased === undefined) throw new SelectionError(t.noDevices);
        setReport(ofErased);
        return;
      }
      if (devices.length > MAX_REPORT_DEVICES) throw new SelectionError(t.tooMany(MAX_REPORT_DEVICES));
      const onProgress = (done: number): void => setStatus(t.progress(done, devices.length));
      const loaded = await loadReport({ ...selection, devices }, signal, onProgress);
      setReport(selection.devices.length > 0 ? loaded : withoutDevicesRetiredEarlier(loaded));
    } catch (failure) {
      if (!signal.aborted) throw failure;
    } finally {
      setStatus('');
    }
  };
  // The link in an emailed report shows it at once.
  useEffect(() => {
    if (currentUrl.value.searchParams.has('show')) void run(showReport);
  }, []);
  return (
    <PageLayout title={t.title} class="records" header={<span class="soft">{t.hint}</span>}>
      <Panel title={t.selection} class="selection">
        <Form class="body" onSubmit={() => void run(showReport)}>
          <SelectionFields selection={selection} />
          <SelectField
            label={t.separator}
            options={Object.entries(t.separators)}
            value={separator}
            onValueChange={setSeparator}
          />
          <div class="toolbar">
            <button class={report === undefined ? 'btn main' : 'btn'} disabled={isBusy}>
              {t.show}
            </button>
            {report !== undefined && (
              <button type="button" class="btn main" onClick={() => print()}>
                {t.print}
              </button>
            )}
            <button type="button" class="btn" disabled={isBusy} onClick={() => void run(download)}>
              {t.download}
            </button>
            <span class="soft" role="status">
              {status}
            </span>
          </div>
          {report !== undefined && (
            <div class="toolbar">
              <BehindMore unless={isColdStoreReport(report)}>
                <Checkbox label={t.coldStoreReport} checked={isColdStore} onToggle={setColdStoreChosen} />
              </BehindMore>
            </div>
          )}
          {error !== undefined && <p role="alert">{error}</p>}
        </Form>
      </Panel>
      {report !== undefined && (
        <ReportDocument report={report} zone={selection.zone} isColdStore={isColdStore}>
          <ReportActions {...{ report, selection, isColdStore }} onChange={() => void run(showReport)} />
        </ReportDocument>
      )}
      <SchedulePanel selection={selection} />
    </PageLayout>
  );
}

function checkPeriod({ from, to, timeZone }: RecordSelection): void {
  if (to < from) throw new SelectionError(recordTexts.value.wrongOrder);
  if (from > toLocalDate(Date.now(), timeZone)) throw new SelectionError(recordTexts.value.future);
}

function SelectionFields({ selection }: { readonly selection: RecordSelection }) {
  const t = recordTexts.value;
  const { devices, metrics, timeZone } = selection;
  const zones = useZones();
  const timeZones = useMemo(() => listTimeZones(timeZone), [timeZone]);
  const dateField = (name: 'from' | 'to') => (
    <TextField
      label={t[name]}
      type="date"
      required
      value={selection[name]}
      // The value is empty while a date is half typed.
      onValueChange={(date) => date !== '' && updateQueryParams({ [name]: date })}
    />
  );
  return (
    <>
      {(zones.all.length > 0 || selection.zone !== undefined) && (
        <div class="whole">
          <SelectField
            label={zones.words.one}
            options={zoneOptionsOf(zones)}
            value={selection.zone ?? ''}
            onValueChange={(zone) => updateQueryParams({ zone, devices: undefined })}
          />
        </div>
      )}
      <div class="wide">
        <DevicePicker
          label={t.devices}
          placeholder={devices.length === 0 ? t.allDevices : undefined}
          values={devices}
          onChange={(ids) => updateQueryParams({ devices: ids.join(','), zone: undefined })}
        />
      </div>
      <div class="wide">
        <MetricPicker
          label={t.metrics}
          placeholder={metrics.length === 0 ? t.defaultMetrics : undefined}
          scope={{
            devices: devices.length === 0 ? undefined : devices,
            zones: selection.zone === undefined ? undefined : [selection.zone],
          }}
          values={metrics}
          onChange={(names) => updateQueryParams({ metrics: names.join(',') })}
        />
      </div>
      <div class="toolbar">
        {PERIOD_PRESETS.map((preset) => (
          <button
            key={preset}
            type="button"
            class="btn"
            onClick={() => updateQueryParams(presetPeriod(preset, toLocalDate(Date.now(), timeZone)))}
          >
            {t.presets[preset]}
          </button>
        ))}
      </div>
      {dateField('from')}
      {dateField('to')}
      <SelectField
        label={t.timeZone}
        options={timeZones.map((zone) => [zone, zone.replaceAll('_', ' ')])}
        value={timeZone}
        onValueChange={(zone) => updateQueryParams({ time_zone: zone })}
      />
    </>
  );
}
