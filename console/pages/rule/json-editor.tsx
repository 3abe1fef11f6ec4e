import { useState } from 'preact/hooks';
import { Field } from '../../components/form.tsx';
import { texts } from '../../i18n/texts.ts';
import { isRecord, type RuleDraft } from './definition.ts';

interface JsonEditorProps {
  readonly definition: RuleDraft;
  readonly change: (definition: RuleDraft) => void;
}

function parseDefinition(text: string): RuleDraft | undefined {
  try {
    const parsed: unknown = JSON.parse(text);
    return isRecord(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

/** Edits the rule as JSON, including settings that the form lacks, such as schedules and CAP texts. */
export function JsonEditor({ definition, change }: JsonEditorProps) {
  const t = texts.value.rule;
  const [isInvalid, setInvalid] = useState(false);
  return (
    <Field label={isInvalid ? t.invalidJson : t.editAsJsonHint}>
      <textarea
        class="input mono rule-json"
        rows={16}
        spellcheck={false}
        aria-invalid={isInvalid}
        ref={(area) => {
          if (area !== null && !isInvalid && document.activeElement !== area)
            area.value = JSON.stringify(definition, null, 2);
        }}
        onInput={({ currentTarget: area }) => {
          const parsed = parseDefinition(area.value);
          area.setCustomValidity(parsed === undefined ? t.invalidJson : '');
          setInvalid(parsed === undefined);
          if (parsed !== undefined) change(parsed);
        }}
      />
    </Field>
  );
}
