import { useRef, useState } from 'preact/hooks';
import { texts } from '../i18n/texts.ts';
import { copyText } from './copy-text.ts';
import { Icon } from './icon.tsx';

const COPIED_FEEDBACK_MS = 2000;

interface CopyableCodeProps {
  readonly text: string;
  /** Copying is the next step, so its button is the page's main one. */
  readonly isMain?: boolean;
}

export function CopyableCode({ text, isMain = false }: CopyableCodeProps) {
  const t = texts.value.devices;
  const [isCopied, setCopied] = useState(false);
  const code = useRef<HTMLElement>(null);
  const copy = async (): Promise<void> => {
    const isDone = await copyText(text);
    // Selected text can still be copied by hand.
    if (!isDone && code.current !== null) getSelection()?.selectAllChildren(code.current);
    setCopied(isDone);
    setTimeout(() => setCopied(false), COPIED_FEEDBACK_MS);
  };
  const label = isCopied ? t.copied : t.copy;
  return (
    <div class={isMain ? 'command with-main' : 'command'}>
      <code ref={code}>{text}</code>
      <button
        type="button"
        class={isMain ? 'btn main' : 'btn bare square'}
        aria-label={label}
        onClick={() => void copy()}
      >
        <Icon name={isCopied ? 'check' : 'copy'} />
        {isMain && label}
      </button>
    </div>
  );
}
