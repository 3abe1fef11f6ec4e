import { isOngoing, type PlaceWarning } from '../../../core/place-warning/decide.ts';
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

/** @param earthquakes all that the page knows. While one is shaking the place, the advice must not send people outside yet */
export function AdviceAfterwards({ earthquakes = [] }: { readonly earthquakes?: readonly PlaceWarning[] }) {
  if (earthquakes.some((each) => each.purpose === 'actual' && isOngoing(each))) return <AdviceAfterCover />;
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
