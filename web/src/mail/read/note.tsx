import type { ComponentChildren } from "preact";
import type { Tone } from "../../ui/layout";
import { MailIcon, type MailIconName } from "../ui/icons";

interface Props {
  icon: MailIconName;
  text: string;
  tone?: Tone;
  details?: string[];
  /** Buttons. */
  children?: ComponentChildren;
}

/** What Posthorn says about a message. It stands outside of the frame, where the message cannot change it. */
export const Note = ({ icon, text, tone = "plain", details = [], children }: Props) => (
  <div class={`read-note ${tone} ${details.length > 0 ? "detailed" : ""}`}>
    <MailIcon name={icon} />
    <div>
      <p>{details.length > 0 ? <strong>{text}</strong> : text}</p>
      {details.map((detail) => (
        <p key={detail}>{detail}</p>
      ))}
    </div>
    {children && <div class="actions">{children}</div>}
  </div>
);
