// Fills the screen with a lesson, and keeps a second window with the speaker's notes. Both need no server.

export function attach(lesson, page) {
  let notes = null;
  let note = null;

  const press = key => page.invokeMethodAsync("PressAsync", key);

  function onKey(event) {
    if (!dashboard.isForPage(event)) {
      return;
    }
    if (event.key === "PageDown" || event.key === "PageUp") {
      // The keys of a presenter's remote must not scroll the page. The page itself gets them, too.
      event.preventDefault();
    } else if (event.key.toLowerCase() === "s") {
      openNotes();
    } else if (event.key.toLowerCase() === "z" || (event.key === "Escape" && isAlone())) {
      fill(!isAlone());
    }
  }

  function onClick(event) {
    const wanted = event.target.closest("[data-do]")?.dataset.do;
    if (wanted === "notes") {
      openNotes();
    } else if (wanted === "screen") {
      fill(!isAlone());
    }
  }

  const isAlone = () => lesson.classList.contains("alone");

  // The lesson fills the window also where the browser refuses the full screen.
  function fill(isWanted) {
    lesson.classList.toggle("alone", isWanted);
    if (isWanted) {
      lesson.requestFullscreen?.().catch(() => {});
    } else if (document.fullscreenElement) {
      document.exitFullscreen();
    }
  }

  const hasNotes = () => notes !== null && !notes.closed;

  // Browsers leave the full screen when the notes open, and report that in no fixed order with other events.
  function onFullScreen() {
    if (!document.fullscreenElement && !hasNotes()) {
      lesson.classList.remove("alone");
    }
  }

  function openNotes() {
    notes = window.open("", "raft-notes", "popup,width=760,height=640");
    if (!notes) {
      return;
    }
    const sheet = notes.document;
    sheet.documentElement.dataset.theme = document.documentElement.dataset.theme;
    sheet.documentElement.lang = document.documentElement.lang;
    sheet.head.replaceChildren(...[...document.querySelectorAll("link[rel=stylesheet]")].map(link => {
      const copy = sheet.createElement("link");
      copy.rel = "stylesheet";
      copy.href = link.href;
      return copy;
    }));
    sheet.body.className = "speaker";
    sheet.onkeydown = event => {
      const key = { PageDown: "pagedown", ArrowRight: "pagedown", " ": "pagedown", PageUp: "pageup", ArrowLeft: "pageup" }[event.key];
      if (key) {
        event.preventDefault();
        press(key);
      }
    };
    show();
    notes.focus();
  }

  function show() {
    if (!hasNotes() || !note) {
      return;
    }
    const sheet = notes.document;
    const element = (tag, text, name = "") => Object.assign(sheet.createElement(tag), { textContent: text, className: name });
    sheet.title = note.title;
    sheet.body.replaceChildren(
      element("p", note.place, "muted"),
      element("h1", note.said),
      ...note.notes.map(line => element("p", line, "note")),
      element("p", note.next, "muted next"));
  }

  document.addEventListener("keydown", onKey);
  document.addEventListener("fullscreenchange", onFullScreen);
  lesson.addEventListener("click", onClick);
  lesson.classList.add("ready");

  return {
    note(next) {
      note = next;
      show();
    },
    detach() {
      document.removeEventListener("keydown", onKey);
      document.removeEventListener("fullscreenchange", onFullScreen);
      notes?.close();
      if (document.fullscreenElement === lesson) {
        document.exitFullscreen();
      }
    },
  };
}
