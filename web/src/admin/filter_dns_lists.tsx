// The offered DNS lists: their terms of use, what they see, and their health.
import { api } from "../core/api";
import type { DnsListOffer, DnsLists, DnsListZone } from "../core/api_types";
import { useGet, useRefreshEvery } from "../core/loading";
import { t, word } from "../core/texts";
import { ActionButton } from "../ui/action";
import { ask } from "../ui/dialog";
import { Badge, Card, Lines } from "../ui/layout";
import { Loaded } from "../ui/states";
import { Table } from "../ui/table";
import { Warnings } from "../ui/warnings";

const canEnable = (offer: DnsListOffer) => !offer.accepted && offer.zones.some((zone) => !zone.configured);
const disclosuresOf = (offer: DnsListOffer) => offer.discloses.map((what) => word("dnsbl.sees", what));

const Terms = ({ offer }: { offer: DnsListOffer }) => (
  <>
    <span lang="en">{offer.terms}</span>{" "}
    <a href={offer.terms_url} target="_blank" rel="noopener noreferrer">
      {t("dnsbl.terms", { name: offer.name })}
    </a>
  </>
);

function Zone({ zone }: { zone: DnsListZone }) {
  const state = word("dnsbl.state", zone.state);
  const points = t("dnsbl.points", { points: zone.points.join(", ") });
  return (
    <Lines
      first={<code>{zone.zone}</code>}
      second={
        <>
          {zone.warning ? <Badge tone="warning" text={state} /> : state} · {points}
          {zone.configured && ` · ${t("dnsbl.configured")}`}
        </>
      }
    />
  );
}

function askToEnable(offers: DnsListOffer[]): void {
  ask({
    title: t("dnsbl.enable_title"),
    text: t("dnsbl.enable_text"),
    fields: offers.map((offer) => (
      <div key={offer.name}>
        <strong>{offer.name}</strong>
        <Lines first={<Terms offer={offer} />} second={`${t("dnsbl.sees")}: ${disclosuresOf(offer).join(" · ")}`} />
      </div>
    )),
    submit: t("dnsbl.accept"),
    run: () => api.post("/filter/dns-lists/enable", { names: offers.map((offer) => offer.name) }),
  });
}

function OfferAction({ offer }: { offer: DnsListOffer }) {
  const disable = () => api.post("/filter/dns-lists/disable", { names: [offer.name] });
  if (offer.accepted) return <ActionButton run={disable}>{t("dnsbl.disable")}</ActionButton>;
  return canEnable(offer) ? <button onClick={() => askToEnable([offer])}>{t("dnsbl.enable")}</button> : null;
}

/** A list that has just been enabled is tested within seconds. */
function RefreshForTests() {
  useRefreshEvery(2);
  return null;
}

function Offers({ lists: { offers, others } }: { lists: DnsLists }) {
  const zones = [...offers.flatMap((offer) => offer.zones), ...others];
  const unused = offers.filter(canEnable);
  const enableAll = unused.length > 1 && <button onClick={() => askToEnable(unused)}>{t("dnsbl.enable_all")}</button>;
  return (
    <Card title={t("dnsbl.title")} text={t("dnsbl.text")} actions={enableAll}>
      {zones.some((zone) => zone.state === "untested") && <RefreshForTests />}
      <Warnings list={zones.flatMap((zone) => zone.warning ?? [])} />
      <Table
        rows={offers}
        empty=""
        columns={[
          [
            t("dnsbl.list"),
            (offer) => (
              <Lines
                first={
                  <>
                    <strong>{offer.name}</strong> <span lang="en">{offer.purpose}</span>
                  </>
                }
                second={<Terms offer={offer} />}
              />
            ),
          ],
          [
            t("dnsbl.sees"),
            (offer) => (
              <div>
                {disclosuresOf(offer).map((what) => (
                  <div key={what}>{what}</div>
                ))}
              </div>
            ),
          ],
          [
            t("dnsbl.zones"),
            (offer) => (
              <div>
                {offer.zones.map((zone) => (
                  <Zone key={zone.zone} zone={zone} />
                ))}
              </div>
            ),
          ],
        ]}
        actions={(offer) => <OfferAction offer={offer} />}
      />
      {others.length > 0 && (
        <Table rows={others} empty="" columns={[[t("dnsbl.others"), (zone) => <Zone zone={zone} />]]} />
      )}
    </Card>
  );
}

export const DnsListsCard = () => (
  <Loaded from={useGet("/filter/dns-lists")}>{(lists) => <Offers lists={lists} />}</Loaded>
);
