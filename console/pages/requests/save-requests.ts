import { askText } from '../../api/ask-text.ts';
import { withQuery } from '../../api/api.ts';
import { saveFile } from '../../components/save-file.ts';

/** What was asked, as a file; narrowed as the list is. */
export async function saveRequests(query: Readonly<Record<string, string | undefined>>): Promise<void> {
  saveFile('requests.csv', 'text/csv', await askText(withQuery('/v1/requests/export', query)));
}
