// Lets the member of a team use a page for that team instead of the own account.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useGet } from "../core/loading";
import { myAddress } from "../core/session";
import { t } from "../core/texts";
import { Select } from "../ui/form";

export function TeamChoice({
  address,
  needs,
  own,
  team,
}: {
  address: string;
  needs: "may_search" | "may_send";
  own: ComponentChildren;
  team: (address: string) => ComponentChildren;
}) {
  const memberships = useGet(address === myAddress() ? "/accounts/{address}/teams" : undefined, { address });
  const teams = (memberships.data?.teams ?? []).filter((one) => one[needs]).map((one) => one.team);
  const [chosen, setChosen] = useState("");
  return (
    <>
      {teams.length > 0 && (
        <div class="filters">
          <Select
            name="mailbox"
            label={t("teams.mailbox")}
            options={[["", t("teams.own_mailbox")], ...teams.map((one) => [one, one] as const)]}
            onChoice={setChosen}
          />
        </div>
      )}
      {teams.includes(chosen) ? team(chosen) : own}
    </>
  );
}
