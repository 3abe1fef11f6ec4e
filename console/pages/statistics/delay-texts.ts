import { computed } from '@preact/signals';
import { texts } from '../../i18n/texts.ts';
import { showsSeismic } from '../../live/overview.ts';

export const delayTexts = computed(() => texts.value.statistics[showsSeismic.value ? 'medianDelay' : 'typicalDelay']);
