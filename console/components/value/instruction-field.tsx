import { MAX_INSTRUCTION_LENGTH } from '../../../contracts/api/limits.ts';
import { valueTexts } from '../../i18n/value.ts';
import { TextField } from '../form.tsx';

export function InstructionField(props: { readonly value: string; readonly onValueChange: (text: string) => void }) {
  const { label, hint } = valueTexts.value.instruction;
  return <TextField {...props} label={label} hint={hint} maxLength={MAX_INSTRUCTION_LENGTH} autocomplete="off" />;
}
