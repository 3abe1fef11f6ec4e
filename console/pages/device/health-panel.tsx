import type { Device } from '../../../contracts/api/devices.ts';
import { allSensorProblems, type SensorHealth, type SensorProblemView } from '../../../contracts/api/sensor-health.ts';
import { Facts, type Fact } from '../../components/facts.tsx';
import { Panel } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { Icon } from '../../components/icon.tsx';
import { labelOf } from '../../components/metric/metric-actions.ts';
import { useRuleTitle } from '../../components/use-rule-title.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { Occurrences } from './occurrences.tsx';

type Skipped = SensorHealth['skipped'][number];

const significant = (value: number): string =>
  Math.abs(value).toLocaleString(userLocale.value.locale, { maximumSignificantDigits: 3 });

export function SensorHealthPanel({ device }: { readonly device: Device }) {
  const { health } = device;
  const problems = allSensorProblems(device);
  const t = texts.value.sensorHealth;
  if (health === undefined) return null;
  const isCurrent = ({ rule, reason }: Skipped): boolean =>
    problems.some((problem) => problem.kind === 'skipped' && problem.rule === rule && problem.reason === reason);
  return (
    <Panel id="sensor-health" title={t.title} aside={problems.length === 0 && t.healthy}>
      <ul>
        {problems.map(
          (problem) =>
            problem.kind !== 'skipped' && (
              <ProblemRow key={`${problem.kind} ${problem.metric ?? ''}`} problem={problem} device={device} />
            ),
        )}
        {health.skipped.map((skipped) => (
          <SkippedRow
            key={`${skipped.rule} ${skipped.reason}`}
            skipped={{ ...skipped, metric: labelOf(device, skipped.metric) }}
            isCurrent={isCurrent(skipped)}
          />
        ))}
      </ul>
      {health.accelerometer !== null && <Measurements sensor={health.accelerometer} />}
    </Panel>
  );
}

interface ProblemRowProps {
  readonly problem: Exclude<SensorProblemView, { kind: 'skipped' }>;
  readonly device: Device;
}

function ProblemRow({ problem, device }: ProblemRowProps) {
  const { kind, value, limit = 0 } = problem;
  const metric = labelOf(device, problem.metric ?? '');
  const { label, cause, fix } = texts.value.sensorHealth.problems[kind];
  return (
    <li class="row is-problem">
      <Icon name="cross" />
      <div>
        <h3>{label}</h3>
        <p>{cause(kind === 'dropped' ? String(value) : significant(value), significant(limit), value < 0, metric)}</p>
        {problem.corrected === true && <p>{texts.value.earthquake.triggersCorrected}</p>}
        <p class="fix">{fix}</p>
      </div>
    </li>
  );
}

function SkippedRow({ skipped, isCurrent }: { readonly skipped: Skipped; readonly isCurrent: boolean }) {
  const t = texts.value;
  const { rule, reason, metric, count, last_at: at } = skipped;
  const [cause, fix] = t.sensorHealth.skips[reason];
  const title = useRuleTitle(rule);
  return (
    <li class={isCurrent ? 'row is-problem' : 'row'}>
      <Icon name={isCurrent ? 'cross' : 'clock'} />
      <div>
        <h3>{t.sensorHealth.skipped(cause)}</h3>
        <p>
          {t.sensorHealth.skippedBy(metric)} <a href={`/rules/${encodeURIComponent(rule)}`}>{title}</a>.{' '}
          {!isCurrent && t.sensorHealth.problemEnded}
        </p>
        <p class="fix">{fix}</p>
      </div>
      <Occurrences count={count} at={at} />
    </li>
  );
}

function Measurements({ sensor }: { readonly sensor: NonNullable<SensorHealth['accelerometer']> }) {
  const t = texts.value.sensorHealth;
  const { locale } = userLocale.value;
  const { at_rest_m_s2: atRest, tilt_degrees: tilt } = sensor;
  const facts: readonly Fact[] = [
    [t.noise, `${significant(sensor.noise_m_s2)} m/s²`],
    [t.rate, `${significant(sensor.sample_rate_hz)} Hz`],
    [t.atRest, atRest !== null && `${formatNumber(atRest, locale, 2)} m/s²`],
    [t.tilt, tilt !== null && `${formatNumber(tilt, locale, 1)}°`],
    [t.gaps, formatNumber(sensor.gaps, locale)],
  ];
  return <Facts class="body" items={facts} />;
}
