import { useState } from 'preact/hooks';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { callApiWithEtag } from '../../api/api.ts';
import { ApiError } from '../../api/api-error.ts';
import type { ApiResponse } from '../../api/request.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { reportUnchosenText } from '../../components/picker.tsx';
import { texts } from '../../i18n/texts.ts';
import { diffFields, mergeRuleDrafts, type RuleDraft, type FieldDifference } from './definition.ts';

export type RuleResponse = ApiResponse<RuleResource>;

/** The changes that another user saved while this draft was being edited. */
export interface EditConflict {
  readonly version: number;
  readonly differences: readonly FieldDifference[];
}

export interface RuleDraftState {
  readonly current: RuleResource;
  readonly definition: RuleDraft;
  readonly isChanged: boolean;
  readonly isSaving: boolean;
  readonly conflict: EditConflict | undefined;
  readonly change: (definition: RuleDraft) => void;
  readonly discard: () => void;
  /** Loads the latest version, such as after a mute, and keeps the unsaved edits on top of it. */
  readonly reload: () => Promise<void>;
  readonly save: (enabled: boolean) => Promise<void>;
}

/**
 * Holds a draft of a stored rule. On a save conflict, merges the draft onto the newer version and reports what changed.
 */
export function useRuleDraft(loaded: RuleResponse): RuleDraftState {
  const t = texts.value.rule;
  const [current, setCurrent] = useState(loaded);
  const [definition, setDefinition] = useState<RuleDraft>(loaded.data.definition);
  const [conflict, setConflict] = useState<EditConflict | undefined>(undefined);
  const [isSaving, setSaving] = useState(false);

  const loadLatestVersion = async (): Promise<RuleResponse> => {
    const latest = await callApiWithEtag(rulesApi.get, { params: { id: loaded.data.id } });
    setDefinition((mine) => mergeRuleDrafts(current.data.definition, mine, latest.data.definition));
    setCurrent(latest);
    return latest;
  };

  const mergeLatestVersion = async (): Promise<void> => {
    const theirs = await loadLatestVersion();
    const before = current.data.definition;
    setConflict({
      version: theirs.data.version,
      differences: diffFields(
        { ...before, enabled: current.data.enabled },
        { ...theirs.data.definition, enabled: theirs.data.enabled },
      ),
    });
  };

  const save = async (enabled: boolean): Promise<void> => {
    if (reportUnchosenText()) return;
    setSaving(true);
    try {
      const headers = current.etag === null ? {} : { 'if-match': current.etag };
      const saved = await callApiWithEtag(rulesApi.update, {
        params: { id: loaded.data.id },
        body: { ...definition, enabled },
        headers,
      });
      setCurrent(saved);
      // Keep what was typed during the request.
      setDefinition((mine) => mergeRuleDrafts(definition, mine, saved.data.definition));
      setConflict(undefined);
      showToast(t.saved(saved.data.version));
    } catch (error) {
      if (error instanceof ApiError && error.status === 412) await mergeLatestVersion().catch(showErrorToast);
      else showErrorToast(error);
    } finally {
      setSaving(false);
    }
  };

  return {
    current: current.data,
    definition,
    conflict,
    isSaving,
    save,
    isChanged: diffFields(current.data.definition, definition).length > 0,
    change: setDefinition,
    reload: async () => {
      await loadLatestVersion();
    },
    discard: () => setDefinition(current.data.definition),
  };
}
