// Lets the user choose the encoding of a garbled message, by samples of its text.
import { useLoading } from "../../core/loading";
import { locale, t } from "../../core/texts";
import { closeDialog, showDialog } from "../../ui/dialog";
import type { BodyValue } from "../jmap/types";
import { FailureText } from "../ui/toasts";
import { chooseValues } from "./alternative";
import { fetchPart } from "./downloads";
import { readingsOf } from "./encodings";
import { useLifetime } from "./lifetime";
import type { Opened } from "./opened";

/** The texts are few, unless a message is made to be slow. */
const PARTS_MAX = 24;

async function fetchTexts({ account, body }: Opened, signal: AbortSignal) {
  const blobs = new Map([...body.htmlBody, ...body.textBody].map(({ partId, blobId }) => [partId ?? "", blobId]));
  const texts = new Map<string, Uint8Array>();
  for (const [partId, blobId] of [...blobs].filter(([id]) => body.bodyValues[id]).slice(0, PARTS_MAX))
    texts.set(partId, new Uint8Array(await (await fetchPart(account.id, blobId, signal)).arrayBuffer()));
  return { texts, readings: readingsOf([...texts.values()]) };
}

function Encodings(opened: Opened) {
  const signal = useLifetime();
  const { data, error } = useLoading(opened.body.id, () => fetchTexts(opened, signal));
  if (error !== undefined) return <FailureText error={error} />;
  if (!data) return <p class="muted loading">{t("common.loading")}</p>;
  const choose = (encoding?: string) => {
    const valueOf = (bytes: Uint8Array): BodyValue => ({
      value: new TextDecoder(encoding).decode(bytes).replaceAll("\r\n", "\n"),
      isEncodingProblem: false,
      isTruncated: false,
    });
    chooseValues(opened.body.id, encoding ? [...data.texts].map(([id, bytes]) => [id, valueOf(bytes)]) : []);
    closeDialog();
  };
  if (data.readings.length === 0) return <p>{t("read.encoding.same")}</p>;
  const languages = new Intl.DisplayNames(locale(), { type: "language" });
  return (
    <div class="mail-choice read-encodings">
      <p>{t("read.encoding.text")}</p>
      <div class="options">
        {data.readings.map(({ encoding, language, sample }) => (
          <button key={encoding} onClick={() => choose(encoding)}>
            <bdi class="read-cut">{sample}</bdi>
            <small class="muted">{[language && languages.of(language), encoding].filter(Boolean).join(", ")}</small>
          </button>
        ))}
        <button onClick={() => choose()}>{t("read.encoding.automatic")}</button>
      </div>
    </div>
  );
}

export const askForEncoding = (opened: Opened) => showDialog(t("read.encoding.title"), <Encodings {...opened} />);
