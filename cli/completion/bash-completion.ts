import { subcommandCasePattern, type CommandNode } from './command-tree.ts';

/**
 * Generates the completion script for bash 4+. Command and option names are fixed identifiers, so they need no
 * escaping.
 */
export function formatBashCompletion(nodes: readonly CommandNode[]): string {
  return `# telltale completion bash
_telltale() {
  local current="\${COMP_WORDS[COMP_CWORD]}" previous="\${COMP_WORDS[COMP_CWORD - 1]}" path='' word i
  for ((i = 1; i < COMP_CWORD; i++)); do
    word="\${COMP_WORDS[i]}"
    case "$path $word" in
${subcommandCasePattern(nodes)}        path="$path $word" ;;
    esac
  done
  case "$path:$previous" in
${fileOptions(nodes)}  esac
  case "$path" in
${completionCases(nodes)}  esac
}
complete -F _telltale telltale
`;
}

function fileOptions(nodes: readonly CommandNode[]): string {
  const files: string[] = [];
  const others: string[] = [];
  for (const { path, options } of nodes) {
    for (const { name, value } of options) {
      const pattern = `'${path === '' ? '' : ` ${path}`}:${name}'`;
      if (value === 'file') files.push(pattern);
      if (value === 'other') others.push(pattern);
    }
  }
  const lines = [
    `    ${files.join(' | \\\n    ')})\n      mapfile -t COMPREPLY < <(compgen -f -- "$current")\n      return ;;\n`,
    `    ${others.join(' | \\\n    ')})\n      COMPREPLY=()\n      return ;;\n`,
  ];
  return lines.join('');
}

function completionCases(nodes: readonly CommandNode[]): string {
  return nodes
    .map(({ path, subcommands, options, choices, takesFile }) => {
      const words = [...subcommands.map(({ name }) => name), ...choices, ...options.map(({ name }) => name)];
      const files = takesFile ? '; compgen -f -- "$current"' : '';
      const compgen = `compgen -W '${words.join(' ')}' -- "$current"${files}`;
      return `    '${path === '' ? '' : ` ${path}`}')\n      mapfile -t COMPREPLY < <(${compgen}) ;;\n`;
    })
    .join('');
}
