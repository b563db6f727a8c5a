// Sets the theme before the first paint, reports keys, and handles a lost connection.
"use strict";

const dashboard = window.dashboard = {
  theme() {
    return dashboard.themeOfFrame() ?? dashboard.keptTheme() ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
  },

  // The page around a frame decides, because its visitors cannot: ?embed=ring&theme=dark.
  themeOfFrame() {
    const address = new URLSearchParams(location.search);
    return address.has("embed") ? ["light", "dark"].find(theme => theme === address.get("theme")) : undefined;
  },

  // A browser may forbid storage in a frame of another site.
  keptTheme() {
    try {
      return localStorage.getItem("theme");
    } catch {
      return null;
    }
  },

  applyTheme() {
    const theme = dashboard.theme();
    if (document.documentElement.dataset.theme !== theme) {
      document.documentElement.dataset.theme = theme;
    }
  },

  switchTheme() {
    localStorage.setItem("theme", dashboard.theme() === "dark" ? "light" : "dark");
    dashboard.applyTheme();
  },

  // The storage of the tab has the form of a study, the form as it was started, and each finished row, all as JSON.
  study: {
    save: (name, json) => sessionStorage.setItem(`study.${name}`, json),
    load: name => sessionStorage.getItem(`study.${name}`),
    rows: () => Object.keys(sessionStorage).filter(key => key.startsWith("study.row.")).sort((a, b) => a.split(".")[2] - b.split(".")[2]),

    start(form) {
      dashboard.study.rows().forEach(key => sessionStorage.removeItem(key));
      dashboard.study.save("started", form);
    },

    read() {
      const { load, rows } = dashboard.study;
      return new Blob([`{"Form":${load("form")},"Started":${load("started")},"Rows":[${rows().map(key => sessionStorage.getItem(key))}]}`]);
    },

    // The host learns a text only when its field loses the focus, and may be gone by then.
    typed({ target }) {
      if (target.matches(".study [name]")) {
        const { load, save } = dashboard.study;
        const value = target.type === "checkbox" ? target.checked : target.value;
        save("form", JSON.stringify({ ...JSON.parse(load("form")), [target.name]: value }));
      }
    },
  },

  // Browsers allow this only for pages that came over HTTPS or from this machine.
  async copyAddress() {
    try {
      await navigator.clipboard.writeText(location.href);
      return true;
    } catch {
      return false;
    }
  },

  // Saves a file, as a click on its link does: where there is no server, the page makes the file then.
  load(address) {
    const link = Object.assign(document.createElement("a"), { href: address, download: "" });
    document.body.append(link);
    link.click();
    link.remove();
  },

  fullScreen(selector) {
    return document.fullscreenElement ? document.exitFullscreen() : document.querySelector(selector)?.requestFullscreen();
  },

  // Blazor would give up on a lost host after six minutes.
  connect() {
    const retryIntervalMilliseconds = attempts => Math.min(attempts * 250, 3000);
    return Blazor.start({ circuit: { reconnectionOptions: { maxRetries: Infinity, retryIntervalMilliseconds } } });
  },

  // The server may refuse the connection, as behind a proxy whose name it does not know. Its answer says what to do.
  async explain() {
    const notice = document.getElementById("connecting");
    if (notice) {
      const answer = await fetch("_blazor/negotiate?negotiateVersion=1", { method: "POST" });
      if (!answer.ok) {
        notice.textContent = (await answer.json()).detail;
      }
    }
  },

  setTitle(title) {
    // The browser collapses white space in a title, which would then never be equal.
    dashboard.title = title.replace(/\s+/g, " ").trim();
    dashboard.applyTitle();
  },

  applyTitle() {
    if (dashboard.title && document.title !== dashboard.title) {
      document.title = dashboard.title;
    }
  },

  // The button that continues a story or a lesson, if the page has one.
  mainButton(within = document) {
    return within.querySelector("[data-main]:enabled");
  },

  skipToContent() {
    (dashboard.mainButton() ?? document.getElementById("main")).focus();
  },

  // The button that opens the navigation disappears, so the focus must move.
  focusNavigation() {
    document.querySelector(".shell").classList.add("opened");
    document.querySelector(".pages a").focus();
  },

  // The first Tab leads to the main button. When that is replaced or disabled, the focus waits beside it and goes to the next one.
  guideFocus() {
    let place = null;

    // A Tab from the last control leaves the page. The next one must reach the controls before the main button.
    let isTabbing = false;
    document.addEventListener("pointerdown", () => [place, isTabbing] = [null, false], true);
    document.addEventListener("keydown", event => {
      const main = dashboard.mainButton();
      if (event.key === "Tab" && !event.shiftKey && !isTabbing && main && document.activeElement === document.body && !dashboard.isDialogOpen()) {
        event.preventDefault();
        main.focus();
      }
      isTabbing = event.key === "Tab";
      place = document.activeElement.closest("[data-keeps-focus]");
    }, true);
    new MutationObserver(() => {
      const focused = document.activeElement;
      if (place?.isConnected && (focused === document.body || focused === place || focused.disabled)) {
        (dashboard.mainButton(place) ?? place).focus({ preventScroll: true });
      }
    }).observe(document.body, { subtree: true, childList: true, attributeFilter: ["disabled"] });
  },

  // Enter on a node or link leads to the card with its actions. When the card closes, the focus returns.
  followSelection() {
    let origin = null;
    let isThere = false;
    const follow = () => {
      const card = document.querySelector(".selection");
      if (origin && card && !isThere) {
        isThere = true;
        card.focus();
      } else if (origin && !card && isThere) {
        if (document.activeElement === document.body) {
          origin.focus();
        }
        origin = null;
      }
    };
    document.addEventListener("pointerdown", () => origin = null, true);
    document.addEventListener("keydown", ({ key, target }) => {
      if (key === "Enter" && target.matches?.(".ring [role=button]")) {
        [origin, isThere] = [target, false];
        follow();
      }
    });
    new MutationObserver(follow).observe(document.body, { subtree: true, childList: true });
  },

  // The browser keeps the focus in it, and closes it with Escape.
  openDialog(dialog) {
    if (!dialog.open) {
      dialog.showModal();
      dialog.addEventListener("click", event => event.target === dialog && dialog.close());
    }
  },

  isDialogOpen() {
    return [...document.querySelectorAll("[role=dialog], [role=alertdialog]")].some(dialog => dialog.checkVisibility());
  },

  // Whether a key is meant for the page, and not for a field, a dialog or the browser.
  isForPage(event) {
    const isField = event.target.closest?.("input, textarea, select, [contenteditable]");
    return !(isField || dashboard.isDialogOpen() || event.ctrlKey || event.metaKey || event.altKey || event.repeat);
  },

  // Reports keys. A focused button keeps its own.
  listen(page) {
    document.getElementById("connecting")?.remove();
    dashboard.guideFocus();
    dashboard.followSelection();

    // A control loses the focus after a click by mouse or finger: Space must stop time, not crash the next leader.
    let isByHand = false;
    document.addEventListener("pointerdown", () => isByHand = true, true);
    document.addEventListener("keydown", () => isByHand = false, true);
    const giveBack = () => setTimeout(() => {
      const focused = document.activeElement;
      if (isByHand && focused.matches("button, input[type=range], input[type=checkbox]") && !focused.closest("[role=dialog], [role=alertdialog]")) {
        focused.blur();
      }
    });
    document.addEventListener("click", giveBack);
    document.addEventListener("change", giveBack);
    document.addEventListener("keydown", event => {
      const isButton = event.target.closest?.("button, a") && (event.key === " " || event.key === "Enter");
      if (isButton || !dashboard.isForPage(event)) {
        return;
      }
      const key = event.key === " " ? "space" : event.key.toLowerCase();
      if (key === "space") {
        event.preventDefault();
      }
      page.invokeMethodAsync("PressAsync", key);
    });
  },
};

dashboard.applyTheme();

document.addEventListener("input", dashboard.study.typed);

// Blazor may replace the page by the one of the server, which knows neither the theme nor the title.
new MutationObserver(dashboard.applyTitle).observe(document.head, { subtree: true, childList: true, characterData: true });
const themeWatch = new MutationObserver(dashboard.applyTheme);
themeWatch.observe(document.documentElement, { attributeFilter: ["data-theme"] });
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", dashboard.applyTheme);

addEventListener("DOMContentLoaded", () => {
  setTimeout(dashboard.explain, 3000);
});

// After a restart the host does not know this page any more.
addEventListener("DOMContentLoaded", () => document.getElementById("components-reconnect-modal")
  ?.addEventListener("components-reconnect-state-changed", event => {
    if (["rejected", "resume-failed", "failed"].includes(event.detail.state)) {
      location.reload();
    }
  }));
