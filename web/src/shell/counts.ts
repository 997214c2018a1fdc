// The numbers in the menu.
import { api, type ArgumentsOf } from "../core/api";
import { hasRole } from "../core/session";

export const countPeople = async () => (await api.get("/people", { sort: "address", limit: 1 })).total;

// The server counts the queue only for the whole site.
const countQueued = async (criteria: ArgumentsOf<"GET", "/queue-summary">) =>
  hasRole("admin") ? (await api.get("/queue-summary", { ...criteria, by: "class", limit: 1 })).total.mails : 0;

export const countWaiting = () => countQueued({ state: "waiting" });
export const countQuarantined = () => countQueued({ hold: "quarantine" });
