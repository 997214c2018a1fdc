// Quota by folder, sharing, and deleted folders.
import { api } from "../core/api";
import type { Folders, Grant, Usage } from "../core/api_types";
import { formatBytes, formatNumber, formatTime } from "../core/format";
import { useGet, useLoading, usePaging } from "../core/loading";
import { hasRole, myAddress } from "../core/session";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ColleagueInput } from "../ui/colleagues";
import { ask } from "../ui/dialog";
import { Select } from "../ui/form";
import { Bar, Card, Lines } from "../ui/layout";
import { Loaded } from "../ui/states";
import { PagedTable, Table } from "../ui/table";
import { SendAsCard } from "./send_as";

/** The folders that the server creates have the names that the webmail gives them. */
export const folderName = (name: string) => word("folders.name", name);

export const usageText = ({ bytes, bytes_max }: Pick<Usage, "bytes" | "bytes_max">) =>
  bytes_max > 0
    ? t("folders.used_of", { used: formatBytes(bytes), quota: formatBytes(bytes_max) })
    : formatBytes(bytes);

/** All folders of the account, the largest first. */
export const useFolders = (address: string) =>
  useLoading(address, async () => {
    const folders = [];
    for (let after: string | undefined = ""; after !== undefined;) {
      const page: Folders = await api.get("/accounts/{address}/folders", { address, after, limit: 1000 });
      for (const { name, exists, mails = 0, bytes = 0 } of page.mailboxes)
        if (exists) folders.push({ name, mails, bytes });
      after = page.next;
    }
    return folders.sort((a, b) => b.bytes - a.bytes);
  });

const FOLDERS_SHOWN_MAX = 100;

function Space({ address }: { address: string }) {
  const usage = useGet("/accounts/{address}", { address }).data;
  const folders = useFolders(address);
  const text = usage && t(usage.bytes_max > 0 ? "folders.used" : "folders.used_freely", { usage: usageText(usage) });
  return (
    <Card title={t("folders.space")} text={text}>
      {usage && usage.bytes_max > 0 && <Bar share={usage.bytes / usage.bytes_max} isLimit />}
      <Loaded from={folders}>
        {(all) => (
          <>
            <Table
              rows={all.slice(0, FOLDERS_SHOWN_MAX)}
              empty=""
              columns={[
                [t("common.folder"), (folder) => folderName(folder.name)],
                [t("common.mails"), (folder) => formatNumber(folder.mails), "number"],
                [t("common.size"), (folder) => formatBytes(folder.bytes), "number"],
                [
                  t("folders.portion"),
                  (folder) => <Bar share={folder.bytes / Math.max(usage?.bytes ?? Infinity, 1)} />,
                ],
              ]}
            />
            {all.length > FOLDERS_SHOWN_MAX && (
              <p class="muted">{t("folders.more", { count: all.length - FOLDERS_SHOWN_MAX })}</p>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** By the letters of RFC 4314. */
export function rightsText(letters: string): string {
  if (letters.includes("a")) return t("rights.admin");
  return /[itw]/.test(letters) ? t("rights.write") : t("rights.read");
}

export const groupText = ({ groups }: Grant) => groups && t("folders.through_group", { groups: groups.join(", ") });

export const granteeText = (user: string) => (user === "anyone" ? t("folders.with_anyone") : user);

function Sharing({ address }: { address: string }) {
  const acl = useGet("/accounts/{address}/acl", { address });
  const names = (useFolders(address).data ?? [])
    .map((folder) => folder.name)
    .sort((a, b) => Number(b === "INBOX") - Number(a === "INBOX") || a.localeCompare(b));
  const mayShare = address === myAddress() || hasRole("domain-admin");
  const allFolders = t("folders.all");
  const share = () =>
    ask({
      title: t("folders.share"),
      submit: t("folders.share_submit"),
      fields: (
        <>
          <Select
            name="folder"
            label={t("common.folder")}
            hint={t("folders.share_hint")}
            options={[...names.map((name) => [name, folderName(name)] as const), ["", allFolders]]}
          />
          <ColleagueInput name="user" label={t("folders.with")} hint={t("folders.with_hint")} />
          <Select
            name="rights"
            label={t("folders.rights")}
            options={["read", "write", "admin"].map((name) => [name, word("rights", name)])}
          />
        </>
      ),
      run: async (values) => {
        const { user, shown_as } = await api.put("/accounts/{address}/acl/{user}", {
          address,
          user: values.text("user"),
          folder: values.exact("folder"),
          rights: values.text("rights"),
        });
        return t(user === "anyone" ? "folders.shared_anyone" : "folders.shared", { name: shown_as });
      },
    });
  return (
    <Card
      title={t("folders.sharing")}
      actions={
        mayShare &&
        names.length > 0 && (
          <button class="primary" onClick={share}>
            {t("folders.share")}
          </button>
        )
      }
    >
      <Loaded from={acl}>
        {({ grants }) => (
          <Table
            rows={grants}
            empty={t("folders.not_shared")}
            columns={[
              [t("common.folder"), (grant) => folderName(grant.folder ?? allFolders)],
              [t("folders.with"), (grant) => <Lines first={granteeText(grant.user)} second={groupText(grant)} />],
              [t("folders.rights"), (grant) => (grant.rights ? rightsText(grant.rights) : t("rights.none"))],
            ]}
            actions={({ user, folder, groups }) =>
              mayShare &&
              !groups && (
                <ActionButton run={() => api.delete("/accounts/{address}/acl/{user}", { address, user, folder })}>
                  {t("folders.unshare")}
                </ActionButton>
              )
            }
          />
        )}
      </Loaded>
    </Card>
  );
}

function DeletedFolders({ address }: { address: string }) {
  const paging = usePaging("/accounts/{address}/deleted", "items", { address, only_folders: true }, 1000);
  const undelete = async (folder: string) => {
    for (let left = 1; left > 0;)
      ({ left } = await api.post("/accounts/{address}/undelete-folder", { address, folder }));
    return t("folders.undeleted", { folder });
  };
  return (
    <Card title={t("folders.deleted")}>
      <PagedTable
        paging={paging}
        empty={t("folders.none_deleted")}
        columns={[
          [t("common.folder"), (item) => item.folder],
          [t("state.deleted"), (item) => formatTime(item.deleted), "short"],
        ]}
        actions={(item) => <ActionButton run={() => undelete(item.folder)}>{t("where.undelete")}</ActionButton>}
      />
    </Card>
  );
}

export const FoldersPage = ({ address }: { address: string }) => (
  <>
    <Space address={address} />
    <Sharing address={address} />
    {address === myAddress() && <SendAsCard address={address} />}
    <DeletedFolders address={address} />
  </>
);
