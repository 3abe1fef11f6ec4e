import { useEffect } from 'preact/hooks';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { callApiWithEtag } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { navigate } from '../../app/router.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { limitPath } from '../rules/addresses.ts';
import { isLimitDraft } from './fields.ts';
import { RuleEditor } from './rule-editor.tsx';

export function RulePage({ id }: { readonly id: string }) {
  const loaded = useResource(id, (signal) => callApiWithEtag(rulesApi.get, { params: { id }, signal }));
  const current = loaded.current();
  const isLimit = current !== undefined && isLimitDraft(current.data.definition);
  useEffect(() => {
    if (isLimit) navigate(limitPath(id), 'replace');
  }, [isLimit, id]);
  if (current !== undefined && !isLimit) return <RuleEditor key={id} current={current} />;
  return <LoadingPage error={loaded.error.value} reload={loaded.reload} />;
}
