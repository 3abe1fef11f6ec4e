import type { HeardTopic } from '../../../contracts/protocol/gateway.ts';
import { EmptyState } from '../../components/async-content.tsx';
import { Table } from '../../components/layout.tsx';
import { gatewayTexts } from '../../i18n/gateways/texts.ts';
import { TimeAgo, ValueList } from './gateway-status.tsx';
import { matchesFilter } from './text-filter.ts';

const MAX_ROWS = 100;

/** Names the sensors only if the message has several, such as the probes of one plug. */
function TopicReadings({ readings }: Pick<HeardTopic, 'readings'>) {
  const sensors = [...new Set(readings.map(({ sensor }) => sensor))];
  if (sensors.length <= 1) return <ValueList values={readings} />;
  return (
    <>
      {sensors.map((sensor) => (
        <div key={sensor}>
          <p class="small soft">{sensor}</p>
          <ValueList values={readings.filter((reading) => reading.sensor === sensor)} />
        </div>
      ))}
    </>
  );
}

export function TopicsPanel({ topics }: { readonly topics: readonly HeardTopic[] }) {
  const t = gatewayTexts.value;
  const matching = topics.filter(({ topic, readings }) => matchesFilter(topic, readings[0]?.sensor));
  const shown = matching.toSorted((a, b) => a.topic.localeCompare(b.topic)).slice(0, MAX_ROWS);
  return (
    <details class="disclosure">
      <summary>{t.topics}</summary>
      <div class="panel">
        {shown.length === 0 ? (
          <EmptyState title={t.noTopics} />
        ) : (
          <Table class="cards inline topics" columns={[t.topic, t.outcome, [t.lastSeen, 'num']]}>
            {shown.map(({ topic, at, payload, readings, dropped }) => (
              <tr key={topic}>
                <td>
                  <b class="mono">{topic}</b>
                  <code class="payload">{payload}</code>
                </td>
                <td>
                  <TopicReadings readings={readings} />
                  {dropped.map((reason, index) => (
                    <p key={index} class="soft" lang="en">
                      {reason}
                    </p>
                  ))}
                  {readings.length + dropped.length === 0 && <span class="soft">{t.announcement}</span>}
                </td>
                <td class="num nowrap soft">
                  <TimeAgo ms={at * 1000} />
                </td>
              </tr>
            ))}
          </Table>
        )}
        {matching.length > MAX_ROWS && <p class="body soft">{t.more(matching.length - MAX_ROWS)}</p>}
      </div>
    </details>
  );
}
