// One person's card. All its values are text, and only a web address or a phone number becomes a link.
import type { ComponentChildren } from "preact";
import { refresh, useLoading } from "../../core/loading";
import { t } from "../../core/texts";
import { closeDialog } from "../../ui/dialog";
import { get } from "../dav/client";
import { linkTo, searchFor } from "../place";
import { Linked } from "../read/text_part";
import { MailIcon, type MailIconName, ToolButton } from "../ui/icons";
import { withoutBidiControls } from "../ui/people";
import { Problem } from "../ui/states";
import { isValidAddress } from "../write/addresses";
import { writeTo } from "./actions";
import type { Contact } from "./contact";
import { ICONS } from "./editor";
import { type Entry, type Fields, isFilled, type List, LISTS, readFields } from "./fields";
import { parseCard } from "./lines";
import { Picture, Portrait } from "./photos";
import { useBooks } from "./store";
import { preferredAddresses } from "./suggestions";
import { groupView } from "./views";
import { birthdayText, labelText, postalText, titleAt } from "./words";

function write(contact: Contact): void {
  closeDialog();
  writeTo([contact]);
}

function Value({ list, entry, contact }: { list: List; entry: Entry; contact: Contact }) {
  const text = withoutBidiControls(list === "ADR" ? postalText(entry.parts) : (entry.parts[0] ?? ""));
  if (list === "EMAIL" && isValidAddress(text))
    return (
      <button class="read-link" onClick={() => write({ ...contact, emails: [text] })}>
        {text}
      </button>
    );
  if (list === "TEL" && /^\+?[\d\s()./-]+$/.test(text))
    return <a href={`tel:${text.replace(/[^\d+]/g, "")}`}>{text}</a>;
  return list === "URL" ? <Linked text={text} /> : <>{text}</>;
}

const Fact = ({ icon, name, children }: { icon: MailIconName; name: string; children: ComponentChildren }) => (
  <div>
    <dt title={name}>
      <MailIcon name={icon} />
      <span class="unseen">{name}</span>
    </dt>
    {children}
  </div>
);

const Details = ({ fields, contact }: { fields: Fields; contact: Contact }) => (
  <dl class="card-facts">
    {LISTS.filter((list) => fields[list].some(isFilled)).map((list) => (
      <Fact key={list} icon={ICONS[list]} name={t(`contacts.field.${list}`)}>
        {fields[list].filter(isFilled).map((entry, at) => (
          <dd key={at}>
            <bdi>
              <Value {...{ list, entry, contact }} />
            </bdi>
            {entry.label && <bdi class="muted small">{labelText(entry.label)}</bdi>}
          </dd>
        ))}
      </Fact>
    ))}
    {fields.birthday && (
      <Fact icon="calendar" name={t("contacts.field.birthday")}>
        <dd>
          {birthdayText(fields.birthday)}
          <span class="muted small">{t("contacts.field.birthday")}</span>
        </dd>
      </Fact>
    )}
    {fields.note && (
      <Fact icon="document" name={t("contacts.field.note")}>
        <dd>
          <bdi>
            <Linked text={fields.note} />
          </bdi>
        </dd>
      </Fact>
    )}
    <Fact icon="folder" name={t("contacts.book")}>
      <dd class="muted">{titleAt(contact.book)}</dd>
    </Fact>
  </dl>
);

export function Card({ contact }: { contact: Contact }) {
  const { href, etag, name } = contact;
  const groups = useBooks().groups.filter(({ people }) => people.includes(contact));
  const { data, error } = useLoading(href + etag, async () => readFields(parseCard((await get(href))?.text ?? "")));
  const email = preferredAddresses([contact])[0]?.email;
  return (
    <div class="card-view" aria-busy={!data && error === undefined}>
      <div class="card-head">
        {data ? <Picture photo={data.photo} name={name} email={contact.emails[0]} /> : <Portrait contact={contact} />}
        <div>
          <h2 dir="auto">{name || t("contacts.unnamed")}</h2>
          <p class="muted" dir="auto">
            {[data?.title, data?.company].filter((one) => one && one !== name).join(" · ")}
          </p>
        </div>
      </div>
      {groups.length > 0 && (
        <ul class="card-groups" aria-label={t("contacts.groups")}>
          {groups.map((group) => (
            <li key={group.key}>
              <a href={linkTo({ page: "contacts", view: groupView(group.key) })}>
                <MailIcon name="label" />
                {group.name}
              </a>
            </li>
          ))}
        </ul>
      )}
      {email && (
        <div class="actions">
          <ToolButton icon="mail" hasText label={t("contacts.write")} onClick={() => write(contact)} />
          <ToolButton
            icon="search"
            hasText
            label={t("contacts.find_mail")}
            onClick={() => {
              closeDialog();
              searchFor(`from:${email}`);
            }}
          />
        </div>
      )}
      {error !== undefined && <Problem text={t("contacts.not_loaded")} error={error} retry={refresh} />}
      {data && <Details fields={data} contact={contact} />}
    </div>
  );
}
