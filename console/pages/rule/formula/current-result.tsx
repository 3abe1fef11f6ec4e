import { useRef, useState } from 'preact/hooks';
import type { Device } from '../../../../contracts/api/devices.ts';
import { devicesApi } from '../../../../contracts/api/endpoints/devices.ts';
import type { WatchedDevices } from '../../../../contracts/api/rule-sets.ts';
import type { InputReading } from '../../../../core/detection/formula/input-reading.ts';
import { formulaOutcomeAt, type InputOutcome } from '../../../../core/detection/formula/outcome.ts';
import { programOf } from '../../../../core/detection/formula/program.ts';
import { now } from '../../../api/clock.ts';
import { useApi } from '../../../api/use-api.ts';
import { describeError } from '../../../app/toast.tsx';
import { Facts, type Fact } from '../../../components/facts.tsx';
import { DevicePicker } from '../../../components/fleet-pickers.tsx';
import { formatSignificant, unitSymbol, withUnit } from '../../../format/measures.ts';
import { formatValue } from '../../../format/values.ts';
import { formulaTexts } from '../../../i18n/formula.ts';
import { userLocale } from '../../../i18n/texts.ts';
import { TimeAgo } from '../../gateways/gateway-status.tsx';
import { getAtPath, type RuleDraft } from '../definition.ts';
import { formatResult } from './format-result.ts';
import { compileDraft, formulaOf, inputsOf, textAt } from './formula-draft.ts';

const REFRESH_INTERVAL_MS = 5000;

interface Props {
  readonly draft: RuleDraft;
  /** Undefined while the draft is being checked, or is invalid. */
  readonly watched: WatchedDevices | undefined;
}

/** Evaluates the formula in the browser, on the latest calibrated readings of one device. */
export function CurrentResult({ draft, watched }: Props) {
  const t = formulaTexts.value;
  const [chosen, setChosen] = useState<readonly string[]>();
  const suggested = useSuggestedDevice(watched);
  const [id] = chosen ?? [suggested];
  const loaded = useApi(devicesApi.get, {
    params: { id: id ?? '' },
    query: { corrected: 'true' },
    enabled: id !== undefined,
    intervalMs: REFRESH_INTERVAL_MS,
  });
  const device = loaded.current();
  const error = id === undefined ? undefined : loaded.error.value;
  return (
    <div class="current-result">
      <DevicePicker label={t.currentResult} values={id === undefined ? [] : [id]} max={1} onChange={setChosen} />
      {id === undefined && <p class="notice">{t.chooseDevice}</p>}
      {error === undefined ? (
        device && <Outcome draft={draft} metrics={device.metrics} />
      ) : (
        <p class="notice">{describeError(error)}</p>
      )}
    </div>
  );
}

/** Stays with a device while it has a result, although the order of the list changes with the limits. */
function useSuggestedDevice(watched: WatchedDevices | undefined): string | undefined {
  const id = useRef<string | undefined>(undefined);
  const hasResult = watched?.items.some(({ device, result }) => device === id.current && result !== undefined);
  if (hasResult === false) id.current = watched?.items[0]?.device;
  return id.current;
}

function Outcome({ draft, metrics }: { readonly draft: RuleDraft; readonly metrics: Device['metrics'] }) {
  const t = formulaTexts.value;
  if (!compileDraft(draft).ok) return <p class="notice">{t.fixFormula}</p>;
  const latestOf = (metric: string) => metrics.find(({ name }) => name === metric);
  const program = programOf({ formula: formulaOf(draft), inputs: parseInputs(draft) });
  const { result, inputs } = formulaOutcomeAt(program, (metric) => toReading(latestOf(metric)), now.value * 1000);
  const isUndefined = result === undefined && inputs.every(({ status }) => status === 'known');
  const toFact = (outcome: InputOutcome): Fact => [
    <code>{outcome.input.name}</code>,
    <span class={outcome.status === 'known' ? undefined : 'field-error'}>
      {describeInput(outcome, latestOf(outcome.input.metric)?.value)}
      {outcome.reading && (
        <span class="soft">
          {' · '}
          <TimeAgo ms={outcome.reading.timeUs / 1000} />
        </span>
      )}
    </span>,
  ];
  return (
    <>
      <p role="status">
        <b>{formatResult(draft, result)}</b> {isUndefined && t.notANumber}
      </p>
      <Facts items={inputs.map(toFact)} />
    </>
  );
}

/** Ignores fields that are not valid yet, so that the result stays while they are typed. */
function parseInputs(draft: RuleDraft) {
  const inputs = Object.entries(inputsOf(draft)).map(([name, input]) => {
    const maxAgeS = getAtPath(input, 'max_age_s');
    const fields = { metric: textAt(input, 'metric') ?? '', unit: textAt(input, 'unit') };
    return [name, { ...fields, ...(typeof maxAgeS === 'number' && { max_age_s: maxAgeS }) }] as const;
  });
  return Object.fromEntries(inputs);
}

function toReading(latest: Device['metrics'][number] | undefined): InputReading | undefined {
  if (!latest?.at || latest.value === null || typeof latest.value === 'string') return undefined;
  return { timeUs: Date.parse(latest.at) * 1000, value: Number(latest.value), unit: latest.unit ?? undefined };
}

/** A number is shown in the unit that the formula sees, not in the one that the user prefers. */
function describeInput({ input, status, reading, value = NaN, unit }: InputOutcome, sent: unknown): string {
  const t = formulaTexts.value.statuses;
  switch (status) {
    case 'known':
      if (typeof sent === 'boolean') return `${formatValue(sent, { metric: input.metric })} (${value})`;
      return withUnit(formatSignificant(value, userLocale.value.locale), unit ?? null);
    case 'missing':
      return typeof sent === 'string' ? t.text : t.missing;
    case 'expired':
      return t.expired;
    case 'wrong-unit':
      return t.wrongUnit(nameUnit(reading?.unit), nameUnit(unit));
  }
}

const nameUnit = (unit = ''): string => unitSymbol(unit) || unit;
