import type { ReplyOf } from '../../api/request.ts';
import { publicDrillsApi } from '../../../contracts/api/endpoints/drills.ts';
import { callApi } from '../../api/api.ts';
import { DateTime } from '../../components/badges.tsx';
import { Form } from '../../components/form.tsx';
import { ListRow, Panel } from '../../components/layout.tsx';
import { publicDrillTexts } from '../../i18n/public-drill.ts';

const MAX_LISTED = 5;

interface Props {
  /** Newest first. */
  readonly drills: ReplyOf<typeof publicDrillsApi.list>['items'];
  readonly onEnded: () => void;
}

export function PublicDrillList({ drills, onEnded }: Props) {
  const t = publicDrillTexts.value;
  const [newest] = drills;
  if (newest === undefined) return null;
  const endButton = newest.state === 'running' && (
    <Form onSubmit={() => callApi(publicDrillsApi.end).finally(onEnded)}>
      <button class="btn main">{newest.exercise ? t.endExercise : t.end}</button>
    </Form>
  );
  return (
    <Panel title={t.list} header={endButton}>
      <ul>
        {drills.slice(0, MAX_LISTED).map(({ id, state, starts_at: startsAt, exercise }) => (
          <ListRow
            key={id}
            icon="severe-o"
            title={<a href={`/alerts/${id}/report`}>{exercise ? t.exercise : t.title}</a>}
            description={t.states[state]}
          >
            <DateTime at={startsAt} />
          </ListRow>
        ))}
      </ul>
    </Panel>
  );
}
