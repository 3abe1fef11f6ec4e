import type * as Undici from 'undici';
import { lazyPackage } from '../../lifecycle/lazy-package.ts';

export const loadUndici = lazyPackage<typeof Undici>('undici');
