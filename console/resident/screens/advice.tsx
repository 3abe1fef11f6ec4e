import { texts, town } from '../state/choices.ts';
import { Pictograms } from './pictograms.tsx';

const toParagraph = ([lead, text]: readonly string[]) => (
  <p key={lead}>
    <b>{lead}</b> {text}
  </p>
);

export function Advice() {
  return (
    <>
      <Pictograms />
      {texts.value.advice.cases.map(toParagraph)}
      <AdviceAfterwards />
    </>
  );
}

export function AdviceAfterwards() {
  return (
    <>
      {texts.value.advice.after.map(toParagraph)}
      <TownInstructions />
    </>
  );
}

/** The same advice beneath an aftershock's warning. */
export function AdviceAfterCover() {
  const { after, afterCover } = texts.value.advice;
  const [[, checks = ''] = [], ...rest] = after;
  return (
    <div class="afterwards">
      {[[afterCover, checks], ...rest].map(toParagraph)}
      <TownInstructions />
    </div>
  );
}

export function TownInstructions() {
  const { instructions } = town.value;
  if (!instructions) return null;
  return (
    <p class="instructions">
      <b>{texts.value.advice.fromTown}</b>
      {instructions}
    </p>
  );
}
