import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import type { TimeRange } from '../../components/chart/chart-model.ts';
import { Panel } from '../../components/layout.tsx';
import { AlertChart, useAlertReadings } from '../../components/story/alert-chart.tsx';
import { plottedMetricsOf } from '../../components/story/alert-plot.ts';
import { texts } from '../../i18n/texts.ts';
import { DeletedReadingsNote } from './deleted-readings-note.tsx';

interface AlertChartPanelProps {
  readonly alert: AlertDetails;
  readonly title: string;
  /** The facts. They get the labels of the plotted metrics with the readings. */
  readonly children: (labelOf: (metric: string) => string) => ComponentChildren;
}

/** The facts of a single-device alert, above a chart of the readings around it. */
export function AlertChartPanel({ alert, title, children }: AlertChartPanelProps) {
  const [zoom, setZoom] = useState<TimeRange>();
  const { device } = alert;
  const loaded = useAlertReadings(alert, zoom);
  const plotted = loaded?.data.value?.readings.flatMap(({ series }) => series) ?? [];
  return (
    <Panel
      id="excursion"
      class="excursion has-chart"
      title={title}
      aside={
        zoom !== undefined && (
          <button class="btn" onClick={() => setZoom(undefined)}>
            {texts.value.device.resetZoom}
          </button>
        )
      }
    >
      {children((metric) => plotted.find((series) => series.metric === metric)?.label ?? metric)}
      {loaded !== undefined && device !== null && (
        <AsyncContent from={loaded} keepsPrevious>
          {(found) => (
            <>
              <AlertChart {...found} alert={alert} onZoom={setZoom} />
              <DeletedReadingsNote device={device.id} metrics={plottedMetricsOf(alert)} range={found.range} />
            </>
          )}
        </AsyncContent>
      )}
    </Panel>
  );
}
