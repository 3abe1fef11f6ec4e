import { BacktestPanel, type BacktestPanelProps } from './backtest-panel.tsx';
import { RuleWarnings } from './rule-checks.tsx';
import { WatchedDevices } from './watched-devices.tsx';
import './rule.css';

/** What a draft would do: its warnings, the devices that it would watch, and its backtest. */
export function RulePreview(props: BacktestPanelProps) {
  const { check, draft } = props;
  return (
    <>
      <RuleWarnings checks={check && [check]} />
      <WatchedDevices check={check} draft={draft} />
      <BacktestPanel {...props} />
    </>
  );
}
