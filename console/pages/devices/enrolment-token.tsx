import { CopyableCode } from '../../components/copyable-code.tsx';
import { EnrolmentLabels, type EnrolmentLabel } from '../../components/enrolment-labels.tsx';
import { texts } from '../../i18n/texts.ts';
import { enrolmentCommands, type ExampleReading } from './commands.ts';
import './device-forms.css';

interface EnrolmentTokenProps {
  /** Newest first. Earlier ones stay visible, because they cannot be shown again. */
  readonly labels: readonly EnrolmentLabel[];
  readonly example: ExampleReading;
}

export function EnrolmentToken({ labels, example }: EnrolmentTokenProps) {
  const { lifeCycle: t, devices } = texts.value;
  const [newest] = labels;
  if (newest === undefined) return null;
  return (
    <div class="enrolment-token">
      <p>{t.tokenOnce}</p>
      <CopyableCode text={newest.token} />
      <details>
        <summary>{t.tryInShell}</summary>
        <div class="field shell">
          {devices.commandHint}
          <CopyableCode text={enrolmentCommands({ id: newest.device, example }, newest.token)} />
        </div>
      </details>
      {labels.length > 1 && <b>{t.earlierTokens(labels.length)}</b>}
      <EnrolmentLabels labels={labels} />
    </div>
  );
}
