import { writeFileSync } from 'node:fs';
import {
  CONTENTS_PAGE,
  DECISIONS_PAGE,
  loadDecisionRecords,
  loadManualSections,
} from '../../console/build/manual-contents.ts';
import { renderContentsPage, renderDecisionsPage } from './contents-page.ts';

/** Regenerates the manual's two lists of pages; a test fails if they are out of date. */
writeFileSync(CONTENTS_PAGE, renderContentsPage(loadManualSections('.')));
writeFileSync(DECISIONS_PAGE, renderDecisionsPage(loadDecisionRecords('.')));
