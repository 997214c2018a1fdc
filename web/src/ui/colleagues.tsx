// Fields for addresses that suggest colleagues by name or address. They take any other address too.
import { useRef } from "preact/hooks";
import { api } from "../core/api";
import { hasRole, myAddress } from "../core/session";
import { t } from "../core/texts";
import { Field, type Labelled } from "./form";
import { type Suggestion, useSuggestions } from "./suggestions";

const SUGGESTIONS_MAX = 6;
/** The address or name that is being typed, in the text before the cursor. */
const LAST_ENTRY = /[^\s,;，；、][^\n,;，；、]*$/;

async function findColleagues(text: string): Promise<Suggestion[]> {
  if (text.startsWith("@")) return []; // It stands for a whole domain.
  const people = hasRole("helpdesk")
    ? (await api.get("/people", { search: text, sort: "match", limit: SUGGESTIONS_MAX })).accounts
    : (await api.get("/accounts/{address}/colleagues", { address: myAddress(), search: text })).colleagues;
  // A complete address needs no list, which would cover the form's buttons.
  if (people.some(({ address }) => address === text.toLowerCase())) return [];
  return people
    .slice(0, SUGGESTIONS_MAX)
    .map(({ address, name }) => ({ value: address, title: name || address, detail: name && address }));
}

type Props = Labelled & { required?: boolean };

/** One address. It is required unless `required` is false. */
export function ColleagueInput({ name, label, hint, initial, required = true }: Props & { initial?: string }) {
  const input = useRef<HTMLInputElement>(null);
  const { suggestFor, field, isOpen, list } = useSuggestions({
    find: findColleagues,
    choose: (address) => {
      if (input.current) input.current.value = address;
    },
  });
  return (
    <Field label={label} hint={hint}>
      {(ids) => (
        <div class="suggesting">
          <input
            ref={input}
            name={name}
            role="combobox"
            aria-expanded={isOpen}
            autocomplete="off"
            autocapitalize="none"
            spellcheck={false}
            defaultValue={initial}
            required={required}
            onInput={(event) => suggestFor(event.currentTarget.value.trim())}
            {...field}
            {...ids}
          />
          {list}
        </div>
      )}
    </Field>
  );
}

/** Any number of addresses, which `Values.list` reads. */
export function ColleaguesInput({
  name,
  label,
  hint = t("common.addresses_hint"),
  initial = [],
  required,
  rows = 4,
}: Props & { initial?: string[]; rows?: number }) {
  const area = useRef<HTMLTextAreaElement>(null);
  const typed = () => LAST_ENTRY.exec(area.current?.value.slice(0, area.current.selectionEnd) ?? "")?.[0] ?? "";
  const { suggestFor, field, list } = useSuggestions({
    find: findColleagues,
    choose: (address) => {
      const end = area.current?.selectionEnd ?? 0;
      area.current?.setRangeText(`${address}\n`, end - typed().length, end, "end");
    },
  });
  return (
    <Field label={label} hint={hint}>
      {(ids) => (
        <div class="suggesting">
          <textarea
            ref={area}
            name={name}
            rows={rows}
            autocapitalize="none"
            spellcheck={false}
            defaultValue={initial.join("\n")}
            required={required}
            onInput={() => suggestFor(typed().trim())}
            onClick={() => suggestFor("")}
            {...field}
            {...ids}
          />
          {list}
        </div>
      )}
    </Field>
  );
}
