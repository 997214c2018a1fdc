// The footer and the managed signature of the site, a domain or an account, with a preview for one account.
import { useEffect, useState } from "preact/hooks";
import { api, request } from "../core/api";
import type { Policy } from "../core/api_types";
import { useGet, useLoading } from "../core/loading";
import { hasRole } from "../core/session";
import { t, word } from "../core/texts";
import { AddressInput, Form, Select, TextArea, type Values } from "../ui/form";
import { Card } from "../ui/layout";
import { Loaded } from "../ui/states";
import { HtmlPreview } from "./html_preview";
import { HolderPage, routeOf } from "./policies";

const KINDS = ["footer", "signature"] as const;
const MODES = ["inherit", "none", "own"];
const FIELDS = ["name", "given_name", "family_name", "email", "title", "department", "company", "phone", "mobile"];
const TYPING_PAUSE_MS = 400;

type Kind = (typeof KINDS)[number];
interface Draft {
  mode: string;
  text: string;
  html: string;
}

function draftOf(policy: Policy, kind: Kind): Draft {
  const stored = [policy[`${kind}_text`], policy[`${kind}_html`]];
  const [text = "", html = ""] = stored.map((value) => (value === "inherit" || value === "none" ? "" : value));
  return { mode: text || html ? "own" : stored[0] === "none" ? "none" : "inherit", text, html };
}

function usePaused<T>(value: T): T {
  const [paused, setPaused] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setPaused(value), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return paused;
}

/** Without a text it shows what is in force. */
function Preview({ kind, address, draft }: { kind: Kind; address: string; draft: Draft }) {
  const question = { address, signature: kind === "signature", text: draft.text, html: draft.html };
  const loading = useLoading(JSON.stringify(question), () => api.post("/accounts/{address}/footer-preview", question));
  return (
    <section aria-label={word("footers.preview", kind)}>
      <Loaded from={loading}>
        {({ text, html }) =>
          html === "" ? (
            <p class="muted">{t("footers.gets_none", { address })}</p>
          ) : (
            <div class="columns">
              <pre>{text}</pre>
              <HtmlPreview html={html} />
            </div>
          )
        }
      </Loaded>
    </section>
  );
}

function Editor({ kind, saved, address }: { kind: Kind; saved: Draft; address: string }) {
  const [draft, setDraft] = useState(saved);
  const paused = usePaused(draft);
  const isOwn = draft.mode === "own";
  const hasPreview = isOwn ? Boolean(paused.text || paused.html) : draft.mode === "inherit" && saved.mode === "inherit";
  const field = (form: "text" | "html") => (
    <div onInput={(event) => setDraft({ ...draft, [form]: (event.target as HTMLTextAreaElement).value })}>
      <TextArea name={`${kind}_${form}`} label={word("policy.setting", `${kind}_${form}`)} initial={draft[form]} />
    </div>
  );
  return (
    <Card title={word("footers.title", kind)} text={word("footers.about", kind)}>
      <Select
        name={kind}
        label={word("footers.source", kind)}
        initial={saved.mode}
        options={MODES.map((mode) => [mode, word("footers.mode", mode)] as const)}
        onChoice={(mode) => setDraft({ ...draft, mode })}
      />
      {isOwn && (
        <>
          <div class="columns">
            {field("text")}
            {field("html")}
          </div>
          <p class="muted small">{t("footers.hint", { fields: FIELDS.map((name) => `{${name}}`).join(" ") })}</p>
        </>
      )}
      {hasPreview && address && <Preview kind={kind} address={address} draft={isOwn ? paused : saved} />}
    </Card>
  );
}

async function save(holder: string, values: Values): Promise<string> {
  const change = KINDS.flatMap((kind) =>
    [`${kind}_text`, `${kind}_html`].map((name) => {
      const mode = values.text(kind);
      return [name, mode === "own" ? values.text(name) || "none" : mode] as const;
    }),
  );
  await request("PATCH", routeOf(holder), Object.fromEntries(change));
  return t("common.saved");
}

function FootersForm({ holder, policy }: { holder: string; policy: Policy }) {
  const isAccount = holder.includes("@");
  const first = useGet(isAccount ? undefined : "/accounts", { text: `@${holder}`, limit: 1 }).data?.accounts[0];
  const [typed, setTyped] = useState("");
  const suggested = isAccount ? holder : (first?.address ?? "");
  const address = usePaused(typed) || suggested;
  return (
    <div class="policy footers">
      <AddressInput
        name="preview"
        label={t("footers.preview_for")}
        placeholder={suggested}
        required={false}
        onInput={(event) => setTyped(event.currentTarget.value.trim())}
      />
      <Form submit={t("common.save")} isReadOnly={!hasRole("domain-admin")} run={(values) => save(holder, values)}>
        {KINDS.map((kind) => (
          <Editor key={kind} kind={kind} saved={draftOf(policy, kind)} address={address} />
        ))}
      </Form>
    </div>
  );
}

export const FootersPage = ({ subject }: { subject: string }) => (
  <HolderPage name="footers" text={t("footers.text")} subject={subject} form={FootersForm} />
);
