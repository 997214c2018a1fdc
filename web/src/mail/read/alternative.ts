// The user's choice of a message's plain alternative. Its print, reply and forward follow it.
import { Store } from "../../core/store";
import type { EmailBody, Id } from "../jmap/types";

export const plainEmails = new Store<Id[]>([]);

export const choosePlain = (id: Id, isPlain: boolean) =>
  plainEmails.set([...plainEmails.value.filter((one) => one !== id), ...(isPlain ? [id] : [])]);

export const asChosen = <Body extends EmailBody>(body: Body): Body =>
  plainEmails.value.includes(body.id) ? { ...body, htmlBody: body.textBody } : body;
