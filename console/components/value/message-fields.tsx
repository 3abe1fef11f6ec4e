import { MAX_INSTRUCTION_LENGTH, type Limit } from '../../../contracts/api/limits.ts';
import { texts } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { TextField } from '../form.tsx';
import { ruleTitleOf } from '../rule-title.ts';

const MAX_HEADLINE_LENGTH = 160;

/** As typed. A text that is absent keeps that of the limit that is replaced. */
export interface MessageDraft {
  readonly headline?: string;
  readonly instruction?: string;
}

export const messageOf = ({ headline, instruction }: MessageDraft) => ({
  headline: headline?.trim() || undefined,
  ...(instruction !== undefined && { instruction: instruction.trim() || null }),
});

interface MessageFieldsProps {
  readonly message: MessageDraft;
  /** Supplies the texts that have not been typed. */
  readonly limit: Limit | null;
  readonly onChange: (message: MessageDraft) => void;
}

export function MessageFields({ message, limit, onChange }: MessageFieldsProps) {
  return (
    <>
      <TextField
        label={texts.value.rule.fields.headline}
        value={message.headline ?? ruleTitleOf(limit?.headline ?? '')}
        maxLength={MAX_HEADLINE_LENGTH}
        autocomplete="off"
        onValueChange={(headline) => onChange({ ...message, headline })}
      />
      <TextField
        {...valueTexts.value.instruction}
        value={message.instruction ?? limit?.instruction ?? ''}
        maxLength={MAX_INSTRUCTION_LENGTH}
        autocomplete="off"
        onValueChange={(instruction) => onChange({ ...message, instruction })}
      />
    </>
  );
}
