import { securityApi } from '../../../contracts/api/endpoints/security.ts';
import { fetchApiText } from '../../api/api.ts';
import type { QueryOf } from '../../api/url.ts';
import { downloadFile } from '../../components/files.ts';

export async function downloadRequestLogCsv(query: QueryOf<typeof securityApi.exportRequests>): Promise<void> {
  downloadFile('requests.csv', 'text/csv', await fetchApiText(securityApi.exportRequests, { query }));
}
