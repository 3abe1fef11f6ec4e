import { useRef } from 'preact/hooks';

interface FileButtonProps {
  readonly text: string;
  readonly accept: string;
  readonly onSelect: (file: File) => void;
}

export function FileButton({ text, accept, onSelect }: FileButtonProps) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <button type="button" class="btn" onClick={() => input.current?.click()}>
        {text}
      </button>
      <input
        ref={input}
        type="file"
        accept={accept}
        hidden
        onChange={(event) => {
          const [file] = event.currentTarget.files ?? [];
          event.currentTarget.value = '';
          if (file !== undefined) onSelect(file);
        }}
      />
    </>
  );
}
