import type { DeviceImportResult, ImportChange } from '../../contracts/api/device-files.ts';
import { importTexts } from '../i18n/imports.ts';
import { texts } from '../i18n/texts.ts';
import { Table } from './layout.tsx';
import './import-findings.css';

/** The errors, warnings, ignored columns and previewed changes of a device import. */
export function ImportFindings({ result }: { readonly result: DeviceImportResult }) {
  const t = { ...texts.value.jobs, ...importTexts.value };
  const { mistakes, ignored_columns: ignored, changes = [], line_warnings: warnings = [] } = result;
  const { mistake_count: errorCount, line_warning_count: warningCount = 0 } = result;
  const more = (count: number) => count > 0 && <p class="soft">{t.more(count)}</p>;
  return (
    <div class="import-findings">
      {ignored.length > 0 && <p>{t.ignored(ignored.join(', '))}</p>}
      {mistakes.length > 0 && (
        <Table columns={[[t.line, 'num'], t.column, t.error]}>
          {mistakes.map(({ line, column, detail }) => (
            <tr key={`${line} ${column ?? ''} ${detail}`}>
              <td class="num">{line}</td>
              <td>{column}</td>
              <td>{detail}</td>
            </tr>
          ))}
        </Table>
      )}
      {more(errorCount - mistakes.length)}
      {warningCount > 0 && (
        <div class="warnings">
          <b>{t.warnings(warningCount)}</b>
          <ul>
            {warnings.map(({ line, detail }) => (
              <li key={`${line} ${detail}`}>{t.onLine(line, detail)}</li>
            ))}
          </ul>
          {more(warningCount - warnings.length)}
        </div>
      )}
      {changes.length > 0 && (
        <Table columns={[[t.line, 'num'], t.device, t.values]}>
          {changes.map((change) => (
            <tr key={change.line}>
              <td class="num">{change.line}</td>
              <td>
                {change.device} <small class="soft">{change.before === null ? t.added : t.changed}</small>
              </td>
              <td>{describeValues(change)}</td>
            </tr>
          ))}
        </Table>
      )}
      {changes.length > 0 && more(result.added + result.changed - changes.length)}
    </div>
  );
}

const DEFAULTS: Readonly<Record<string, string>> = { class: 'fixed', status: 'Actual' };

function describeValues({ before, after }: ImportChange): string {
  const { fields, empty } = importTexts.value;
  const textOf = (value: unknown): string => [value].flat().join(' ');
  return Object.entries(after)
    .flatMap(([field, value]) => {
      const label = fields[field] ?? field;
      if (before !== null) return `${label}: ${textOf(before[field]) || empty} → ${textOf(value) || empty}`;
      return textOf(value) === (DEFAULTS[field] ?? '') ? [] : `${label}: ${textOf(value)}`;
    })
    .join(' · ');
}
