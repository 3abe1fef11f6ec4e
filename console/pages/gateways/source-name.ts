import { gatewayTexts } from '../../i18n/gateways/texts.ts';

/** The ids of the other formats are the names of their products. */
export function nameOfSource(source: string): string {
  if (source === 'line-protocol') return gatewayTexts.value.lineProtocol;
  return source === 'json' || source === 'flat-json' ? 'JSON' : source;
}
