// Which folder a user means by a typed path, such as "Work/2026".

export interface NamedFolder {
  /** With its parents, as the server has it. */
  name: string;
  /** What a folder with a role is also called, such as "Papierkorb". */
  roleNames: string[];
}

const levelsOf = (path: string) =>
  path
    .normalize()
    .split("/")
    .map((name) => name.trim())
    .filter(Boolean);

/** Returns the server's path, whose last levels may be new. An exact name comes before any other reading. */
export function resolvePath(typed: string, folders: NamedFolder[]): string {
  const exists = (path: string) => folders.some((one) => one.name === path);
  if (exists(typed)) return typed;
  let path = "";
  for (const name of levelsOf(typed)) {
    const literal = path ? `${path}/${name}` : name;
    const isNamed = (one: NamedFolder) =>
      one.name.toLowerCase() === literal.toLowerCase() ||
      ((!path || one.name.startsWith(`${path}/`)) &&
        one.roleNames.some((other) => other.toLowerCase() === name.toLowerCase()));
    path = exists(literal) ? literal : (folders.find(isNamed)?.name ?? literal);
  }
  return path;
}

/** Whether the server takes `path` for the folder `root`, or for one below it. */
export const isAtOrBelow = (path: string, root: string) =>
  `${path}/`.replace(/^inbox\//i, "INBOX/").startsWith(`${root}/`);
