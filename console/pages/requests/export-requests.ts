import { askText } from '../../api/ask-text.ts';
import { withQuery } from '../../api/api.ts';
import { saveFile } from '../../components/save-file.ts';

/** Downloads the request log as CSV, with the given filters. */
export async function exportRequests(query: Readonly<Record<string, string | undefined>>): Promise<void> {
  saveFile('requests.csv', 'text/csv', await askText(withQuery('/v1/requests/export', query)));
}
