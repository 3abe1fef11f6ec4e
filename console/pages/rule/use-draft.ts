import { useState } from 'preact/hooks';
import { ruleResourceSchema, savedRuleSchema, type RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { askTagged } from '../../api/api.ts';
import { ApiError } from '../../api/api-error.ts';
import type { Answer } from '../../api/request.ts';
import { tell, tellFailure } from '../../app/toast.tsx';
import { texts } from '../../i18n/texts.ts';
import { differencesOf, mergeChanges, type Definition, type Difference } from './definition.ts';

export type KnownRule = Answer<RuleResource>;

/** What somebody else has saved while this was typed. */
export interface Meanwhile {
  readonly version: number;
  readonly differences: readonly Difference[];
}

export interface Draft {
  readonly known: RuleResource;
  readonly definition: Definition;
  readonly isChanged: boolean;
  readonly isSaving: boolean;
  readonly meanwhile: Meanwhile | undefined;
  readonly change: (definition: Definition) => void;
  readonly discard: () => void;
  readonly save: (enabled: boolean) => Promise<void>;
}

/** A rule as it is typed, on top of the version that is stored. Whoever saves second loses nothing, and is told what has changed. */
export function useDraft(loaded: KnownRule): Draft {
  const t = texts.value.rule;
  const [known, setKnown] = useState(loaded);
  const [definition, setDefinition] = useState<Definition>(loaded.data.definition);
  const [meanwhile, setMeanwhile] = useState<Meanwhile | undefined>(undefined);
  const [isSaving, setSaving] = useState(false);
  const path = `/v1/rules/${encodeURIComponent(loaded.data.id)}`;

  const takeTheirs = async (): Promise<void> => {
    const theirs = await askTagged(ruleResourceSchema, path);
    const before = known.data.definition;
    setMeanwhile({
      version: theirs.data.version,
      differences: differencesOf(
        { ...before, enabled: known.data.enabled },
        { ...theirs.data.definition, enabled: theirs.data.enabled },
      ),
    });
    setDefinition(mergeChanges(before, definition, theirs.data.definition));
    setKnown(theirs);
  };

  const save = async (enabled: boolean): Promise<void> => {
    setSaving(true);
    try {
      const headers = known.etag === null ? {} : { 'if-match': known.etag };
      const saved = await askTagged(savedRuleSchema, path, {
        method: 'PUT',
        body: { ...definition, enabled },
        headers,
      });
      setKnown(saved);
      setDefinition(saved.data.definition);
      setMeanwhile(undefined);
      tell(t.saved(saved.data.version));
    } catch (error) {
      if (error instanceof ApiError && error.status === 412) await takeTheirs().catch(tellFailure);
      else tellFailure(error);
    } finally {
      setSaving(false);
    }
  };

  return {
    ...{ known: known.data, definition, meanwhile, isSaving, save },
    isChanged: differencesOf(known.data.definition, definition).length > 0,
    change: setDefinition,
    discard: () => setDefinition(known.data.definition),
  };
}
