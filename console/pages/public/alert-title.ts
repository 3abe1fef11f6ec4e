import type { PublicAlert } from '../../../contracts/api/public.ts';
import type { Texts } from '../../i18n/texts.ts';

export const formatPublicAlertTitle = ({ headline, near }: PublicAlert, t: Texts): string =>
  near === null ? t.alert.headline(headline) : t.alert.near(t.alert.headline(headline), near.name);
