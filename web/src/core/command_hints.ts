// The server's errors are also those of the command line, and often end with a hint at a command.

/** The commands whose work the console has a page for. A hint at any other one stays, as it is the only way. */
const HAS_PAGE = new RegExp(
  "`posthorn (acl|alias|audit|dkim|domain|forwarding|hold|list|migrate|policy|quarantine|queue|scheduled|send-as|" +
    "status|team|token|trace|undelete list|user|withdraw)[ `]",
);

/** Returns the error without such hints. Its first clause says what is wrong, and always stays. */
export const withoutCommandHints = (error: string) =>
  error
    .split("; ")
    .filter((clause, index) => index === 0 || !HAS_PAGE.test(clause))
    .join("; ");
