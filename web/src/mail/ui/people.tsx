// How senders and recipients are shown.
import type { EmailAddress } from "../jmap/types";

/** Without the characters with which a stranger could make a text read as another one. */
export const withoutBidiControls = (text: string) => text.replace(/[\u202a-\u202e\u2066-\u2069]/g, "");

export const nameOf = ({ name, email }: EmailAddress) => withoutBidiControls(name?.trim() || email);

function initialsOf(name: string): string {
  const words = name.replace(/@.*|\(.*/, "").match(/[\p{L}\p{N}]+/gu) ?? [];
  const letters = words.map((one) => [...one][0] ?? "");
  const first = letters[0] ?? "?";
  const hasTwo = letters.length > 1 && /\p{Cased}/u.test(first);
  return (hasTwo ? first + letters.at(-1) : first).toUpperCase();
}

/** Initials on a colour that follows from the address. */
export function Avatar({ address }: { address: EmailAddress | undefined }) {
  const hue = [...(address?.email.toLowerCase() ?? "")].reduce((sum, one) => (sum * 31 + one.charCodeAt(0)) % 360, 0);
  return (
    <span class="avatar" style={{ "--hue": hue }} aria-hidden="true">
      {initialsOf(address ? nameOf(address) : "")}
    </span>
  );
}
