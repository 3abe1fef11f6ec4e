import { withClasses } from '../../../testbed/report/figures.ts';
import { finishReport, mergeReports, type Report } from '../../../testbed/report/report.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { nestReport } from '../nest-report.ts';
import type { Firmware } from './build-firmware.ts';
import type { Phase, Scenario } from './scenario.ts';

const LIMITS = { code_bytes: { atMost: 88_000, goal: 80_000 }, ram_bytes: { atMost: 16_000 } };

const MESSAGE_KINDS: Readonly<Record<Phase, string>> = {
  reading: 'a single reading',
  waveform: 'a live waveform',
  backlog: 'a full message after an outage',
  rotation: 'around a key rotation',
  restart: 'after a restart',
};

export interface Build {
  readonly name: string;
  readonly title: string;
  readonly tables: boolean;
  readonly maxInstructions: number;
}

const kB = (bytes: number) => `${(bytes / 1000).toFixed(1)} kB`;
const millions = (count: number) => `${(count / 1e6).toFixed(1)} million`;

export function reportBuild(
  { name, title, maxInstructions }: Build,
  { codeBytes, managementCodeBytes, staticBytes }: Firmware,
  { messages, peak, faults }: Pick<Scenario, 'messages' | 'peak' | 'faults'>,
  { accepted, stored }: { readonly accepted: number; readonly stored: number },
): Report {
  const ramBytes = staticBytes + peak.mainStack + peak.samplingStack + peak.heap;
  const kinds = Object.entries(MESSAGE_KINDS).map(([phase, label]) => {
    const costs = messages.filter((message) => message.phase === phase).map(({ instructions }) => instructions);
    return { phase, label, highest: Math.max(0, ...costs) };
  });
  const instructions = Math.max(...kinds.map(({ highest }) => highest));
  const figures = { code_bytes: codeBytes, ram_bytes: ramBytes, instructions_per_message: instructions };
  const problems = [
    ...unless(
      Math.min(staticBytes, peak.heap, peak.mainStack, peak.samplingStack) > 0,
      'a part of RAM was not measured',
    ),
    ...unless(stored === accepted, `${stored} of ${accepted} accepted readings were stored`),
    ...unless(faults === 0, `the firmware counted ${faults} lost readings or sensor faults`),
    ...unless(messages.at(-1)?.keyId !== messages[0]?.keyId, 'the last message was signed with the first key'),
  ];
  const correctness = { ...LIMITS, instructions_per_message: { atMost: maxInstructions } };
  const checked = withClasses({ fields: figures, problems }, { correctness });
  const { limits, goal } = finishReport(checked).fields;
  const report = {
    fields: {
      [name]: {
        ...figures,
        limits,
        goal,
        static_bytes: staticBytes,
        heap_bytes: peak.heap,
        management_code_bytes: managementCodeBytes,
        main_stack_bytes: peak.mainStack,
        sampling_stack_bytes: peak.samplingStack,
        instructions_by_phase: Object.fromEntries(kinds.map(({ phase, highest }) => [phase, highest])),
        longest_call_instructions: peak.instructions,
        messages: messages.length,
        readings_accepted: accepted,
        readings_stored: stored,
        largest_message_readings: Math.max(...messages.map(({ readings }) => readings)),
      },
    },
    lines: [
      `${title}: ingest accepted ${messages.length} messages with ${accepted} readings; ${stored} were stored`,
      `  code: ${kB(codeBytes)}`,
      `    of which remote management: ${kB(managementCodeBytes)}`,
      `  RAM without the queue: ${kB(ramBytes)}`,
      `    static ${kB(staticBytes)}, stacks ${kB(peak.mainStack)} and ${kB(peak.samplingStack)}, heap ${kB(peak.heap)}`,
      `  instructions of the costliest message: ${millions(instructions)}`,
      ...kinds.map(({ label, highest }) => `    ${label}: ${millions(highest)}`),
      `  instructions of the longest call, including start-up and key rotation: ${millions(peak.instructions)}`,
    ],
  };
  return mergeReports([report, nestReport(checked, name, title)]);
}
