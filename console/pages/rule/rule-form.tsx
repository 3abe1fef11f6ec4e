import { capStatusSchema, severitySchema, type Severity } from '../../../core/alerts/alert.ts';
import { signOf } from '../../format/measures.ts';
import { Icon, severityIcon } from '../../components/icon.tsx';
import { Switch } from '../../components/switch.tsx';
import { texts } from '../../i18n/texts.ts';
import { isSame, memberOf, withMember, type Definition } from './definition.ts';
import { EarthquakeFields } from './earthquake-fields.tsx';
import { FIELDS, readTyped, scopeOf, writeTyped, type Field } from './fields.ts';
import { Typed } from './typed.tsx';

export interface Mistake {
  readonly pointer: string;
  readonly detail: string;
}

interface RuleFormProps {
  readonly draft: Definition;
  /** What is stored. */
  readonly stored: Definition;
  readonly mistakes: readonly Mistake[];
  readonly change: (draft: Definition) => void;
}

interface Level {
  readonly severity: Severity;
  readonly limit?: number;
  readonly clear_limit?: number;
}

/** Kinds that have other severities at other limits. */
const WITH_LEVELS = new Set(['threshold', 'rate', 'deviation']);

export function RuleForm({ draft, stored, mistakes, change }: RuleFormProps) {
  const t = texts.value.rule;
  const kind = String(draft['kind']);
  const fields = FIELDS[kind] ?? [];
  const mistakeAt = (path: string) => mistakes.find(({ pointer }) => `${pointer}/`.startsWith(`/${path}/`))?.detail;
  const row = (field: Field) => (
    <TypedField
      key={field.path}
      field={field}
      draft={draft}
      isChanged={!isSame(memberOf(draft, field.path), memberOf(stored, field.path))}
      mistake={mistakeAt(field.path)}
      change={change}
    />
  );
  const status = capStatusSchema.catch('Actual').parse(draft['status']);
  return (
    <form class="panel" onSubmit={(event) => event.preventDefault()}>
      <header>
        <h2>{t.tellWhen}</h2>
      </header>
      <div class="form">
        {row({ path: 'headline', label: 'headline', input: 'text' })}
        <div class="halves">{fields.map(row)}</div>
        {scopeOf(kind).length > 0 && (
          <details>
            <summary>{t.whichDevices}</summary>
            <div class="form">{scopeOf(kind).map(row)}</div>
          </details>
        )}
        <Severities draft={draft} change={change} />
        {kind === 'quorum' && draft['wave'] !== undefined && (
          <EarthquakeFields {...{ draft, mistakeAt, row, change }} />
        )}
        <div class="field">
          {t.alertsAre}
          <Switch
            label={t.alertsAre}
            value={status}
            choices={capStatusSchema.options.map((value) => ({ value, text: texts.value.status[value] }))}
            choose={(value) => change(withMember(draft, 'status', value))}
          />
        </div>
      </div>
    </form>
  );
}

interface TypedFieldProps {
  readonly field: Field;
  readonly draft: Definition;
  readonly isChanged: boolean;
  readonly mistake: string | undefined;
  readonly change: (draft: Definition) => void;
}

function TypedField({ field, draft, isChanged, mistake, change }: TypedFieldProps) {
  const t = texts.value.rule;
  const { path, label, input, after, choices, isHalf = false } = field;
  const value = memberOf(draft, path);
  const sign = after === 'unit' ? signOf(writeTyped(draft['unit']) || null) : after;
  const look = `field${isHalf ? ' half' : ''}${isChanged ? ' changed' : ''}`;
  const set = (text: string): void => {
    const typed = readTyped(field, text);
    // What is half typed, such as "0.", stays as it is.
    if (!isSame(typed, value)) change(withMember(draft, path, typed));
  };
  return (
    <label class={look}>
      {t.fields[label]}{' '}
      {input === 'choice' ? (
        <select class="select" value={writeTyped(value)} onChange={(event) => set(event.currentTarget.value)}>
          {(choices ?? []).map((choice) => (
            <option key={choice} value={choice}>
              {t.choices[choice] ?? choice}
            </option>
          ))}
        </select>
      ) : (
        <span class="with-unit">
          <Typed value={value} field={field} isWrong={mistake !== undefined} set={set} />
          {sign !== undefined && sign !== '' && <span>{sign}</span>}
        </span>
      )}
      {mistake !== undefined && (
        <small class="mistake" role="status">
          {mistake}
        </small>
      )}
    </label>
  );
}

/** The severity from the limit on, and worse ones from others. */
function Severities({ draft, change }: Pick<RuleFormProps, 'draft' | 'change'>) {
  const t = texts.value.rule;
  const severities: readonly Severity[] = severitySchema.options.filter((each) => each !== 'Unknown');
  const own = severitySchema.catch('Unknown').parse(draft['severity']);
  const levels = (Array.isArray(draft['levels']) ? draft['levels'] : []) as readonly Level[];
  const worse = WITH_LEVELS.has(String(draft['kind'])) ? severities.slice(0, Math.max(0, severities.indexOf(own))) : [];
  const setLevel = (severity: Severity, text: string): void => {
    const limit = readTyped({ path: '', label: 'limit', input: 'number' }, text);
    const others = levels.filter((level) => level.severity !== severity);
    const known = levels.find((level) => level.severity === severity);
    const clear = known?.clear_limit ?? draft['clear_limit'];
    const next = limit === undefined ? others : [...others, { severity, limit, clear_limit: clear }];
    change(withMember(draft, 'levels', next));
  };
  return (
    <div class="field">
      <label class="field">
        {t.severity}{' '}
        <select
          class="select"
          value={own}
          onChange={(event) => change(withMember(draft, 'severity', event.currentTarget.value))}
        >
          {severitySchema.options.map((severity) => (
            <option key={severity} value={severity}>
              {texts.value.severity[severity]}
            </option>
          ))}
        </select>
      </label>
      {worse.length > 0 && (
        <ul class="levels">
          {worse.toReversed().map((severity) => (
            <li key={severity}>
              <span class={`sev sev-${severity.toLowerCase()}`}>
                <Icon name={severityIcon(severity)} />
                {texts.value.severity[severity]}
              </span>
              <Typed
                label={t.severeFrom(texts.value.severity[severity])}
                value={levels.find((level) => level.severity === severity)?.limit}
                field={{ path: '', label: 'limit', input: 'number' }}
                isWrong={false}
                set={(text) => setLevel(severity, text)}
              />
            </li>
          ))}
        </ul>
      )}
    </div>
  );
}
