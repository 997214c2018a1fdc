// Asks the server what a message means for a calendar, and applies it. The server decides, and sends the answer.
import { get, send } from "../dav/client";
import { Batch } from "../jmap/client";
import type { Opened } from "../read/opened";
import { type Click, queryOf } from "./click";
import { type Receipt, standingOf, storedTimeOf } from "./standing";

/** A message's header, with one calendar part as its body. */
export interface Mailed {
  header: string;
  text: string;
  /** In lower case. */
  method: string;
}

/** Without the fields that describe its body. */
export async function fetchHeader({ account, email }: Opened): Promise<string> {
  const batch = new Batch();
  const call = batch.add("Email/get", { accountId: account.id, ids: [email.id], properties: ["headers"] });
  await batch.send();
  const fields = call.result.list[0]?.headers?.filter(({ name }) => !/^content-/i.test(name)) ?? [];
  return fields.map(({ name, value }) => `${name}:${value}\r\n`).join("");
}

/** The server gets exactly the part that the user sees, and none of the attachments. "show" changes nothing. */
export async function post(calendar: string, click: Click, { header, text }: Mailed) {
  const body = `${header}Content-Type: text/calendar; charset=utf-8\r\n\r\n${text}`;
  const response = await send("POST", `${calendar}?${queryOf(click)}`, {
    headers: { "Content-Type": "message/rfc822" },
    body,
  });
  return JSON.parse(response.responseText) as Receipt;
}

export async function fetchStanding(calendar: string, mailed: Mailed) {
  const receipt = await post(calendar, { action: "show" }, mailed);
  const stored = receipt.href ? await get(receipt.href) : undefined;
  const standing = standingOf(mailed.method, receipt, mailed.text, stored?.text);
  return { ...receipt, standing, storedTime: stored && storedTimeOf(mailed.text, stored.text) };
}
