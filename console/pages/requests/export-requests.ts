import { fetchApiText, withQuery } from '../../api/api.ts';
import { downloadFile } from '../../components/files.ts';

export async function downloadRequestLogCsv(query: Readonly<Record<string, string | undefined>>): Promise<void> {
  downloadFile('requests.csv', 'text/csv', await fetchApiText(withQuery('/v1/requests/export', query)));
}
