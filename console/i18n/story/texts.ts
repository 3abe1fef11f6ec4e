import { computed } from '@preact/signals';
import { language } from '../texts.ts';
import { en } from './en.ts';
import { es } from './es.ts';

export const storyTexts = computed(() => ({ en, es })[language.value]);
