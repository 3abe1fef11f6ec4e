/** Names the data centre once: one that an admin has added is named after its host, with which errors begin. */
export const describeProblem = (centre: string, problem: string): string =>
  problem.startsWith(`${centre} `) || problem.startsWith(`${centre}:`) ? `${problem}.` : `${centre}: ${problem}.`;
