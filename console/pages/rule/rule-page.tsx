import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { callApiWithEtag } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { LoadingPage } from '../../components/async-content.tsx';
import { useDocumentTitle } from '../../components/layout.tsx';
import { RuleEditor } from './rule-editor.tsx';
import './rule.css';

export function RulePage({ id }: { readonly id: string }) {
  const loaded = useResource(id, (signal) => callApiWithEtag(rulesApi.get, { params: { id }, signal }));
  const current = loaded.data.value;
  const title = current?.data.headline ?? id;
  useDocumentTitle(title);
  if (current !== undefined) return <RuleEditor key={id} current={current} />;
  return <LoadingPage error={loaded.error.value} reload={loaded.reload} />;
}
