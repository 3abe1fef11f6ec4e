import { finishReport, type Report } from '../../../testbed/report/report.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { nestReport } from '../nest-report.ts';
import { reportFields } from '../report-fields.ts';
import type { Firmware } from './build-firmware.ts';
import type { Phase, Scenario } from './scenario.ts';

const LIMITS = { code_bytes: { atMost: 88_000, goal: 80_000 }, ram_bytes: { atMost: 16_000 } };

const PHASES: readonly Phase[] = ['reading', 'waveform', 'backlog', 'rotation', 'restart'];

export interface Build {
  readonly name: string;
  readonly title: string;
  readonly tables: boolean;
  readonly maxInstructions: number;
}

export function reportBuild(
  { name, title, maxInstructions }: Build,
  { codeBytes, managementCodeBytes, staticBytes }: Firmware,
  { messages, peak, faults }: Pick<Scenario, 'messages' | 'peak' | 'faults'>,
  { accepted, stored }: { readonly accepted: number; readonly stored: number },
): Report {
  const ramBytes = staticBytes + peak.mainStack + peak.samplingStack + peak.heap;
  const kinds = PHASES.map((phase) => {
    const costs = messages.filter((message) => message.phase === phase).map(({ instructions }) => instructions);
    return { phase, highest: Math.max(0, ...costs) };
  });
  const instructions = Math.max(...kinds.map(({ highest }) => highest));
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
  const fields = {
    code_bytes: codeBytes,
    ram_bytes: ramBytes,
    instructions_per_message: instructions,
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
  };
  const checked = reportFields({ fields, problems }, { correctness });
  const { limits, goal } = finishReport(checked).fields;
  return { ...nestReport(checked, name, title), fields: { [name]: { ...fields, limits, goal } } };
}
