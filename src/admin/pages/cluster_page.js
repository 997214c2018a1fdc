// Keeps the page of the cluster up to date: it is fetched anew each second, while somebody can see it.
"use strict";

const BETWEEN_MS = 1000;
const ANSWER_MS = 5000;

function showTrouble(text) {
  const trouble = document.getElementById("trouble");
  trouble.textContent = text;
  trouble.hidden = !text;
  document.body.classList.toggle("stale", Boolean(text));
}

async function refresh() {
  const answer = await fetch("/cluster", { cache: "no-store", signal: AbortSignal.timeout(ANSWER_MS) });
  if (!answer.ok) throw new Error(await answer.text());
  const next = new DOMParser().parseFromString(await answer.text(), "text/html").querySelector("main");
  const shown = document.querySelector("main");
  // What somebody has selected stays, to be copied.
  if (getSelection().isCollapsed && !shown.isEqualNode(next)) shown.replaceWith(next);
}

async function keepUp() {
  if (!document.hidden) {
    const live = document.getElementById("live");
    try {
      await refresh();
      live.textContent = "live";
      live.dataset.since = new Date().toLocaleTimeString();
      showTrouble("");
    } catch {
      if (live.dataset.since) live.textContent = `as of ${live.dataset.since}`;
      showTrouble("This node does not answer. Each other node shows the same page.");
    }
  }
  setTimeout(keepUp, BETWEEN_MS);
}

keepUp();
