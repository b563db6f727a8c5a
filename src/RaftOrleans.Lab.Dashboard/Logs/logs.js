// Reports size and scroll position of the logs. The server renders the visible entries.
"use strict";

export function attach(scroller, panel) {
  let placed = -1;
  let wanted = null;
  let isAsking = false;

  // One request at a time: while the server reads, only the latest position counts.
  async function ask() {
    if (isAsking) {
      return;
    }
    isAsking = true;
    while (wanted !== null) {
      const place = wanted;
      wanted = null;
      await panel.invokeMethodAsync("ScrollAsync", place).catch(() => { });
    }
    isAsking = false;
  }

  function onScroll() {
    const left = scroller.scrollLeft;
    if (Math.abs(left - placed) > 1) {
      placed = -1;
      wanted = left / Math.max(1, scroller.scrollWidth - scroller.clientWidth);
      ask();
    }
  }

  // A log that is too wide for a browser is drawn narrower, so the wheel would skip entries.
  let rest = 0;
  function onWheel(event) {
    const crowding = Number(scroller.dataset.crowding);
    if (crowding > 1 && event.deltaX !== 0) {
      event.preventDefault();
      rest += event.deltaX / crowding;
      scroller.scrollLeft += Math.trunc(rest);
      rest %= 1;
    }
  }

  // A click into the overview above scrolls to that place.
  function onOverview(event) {
    const overview = event.target.closest(".log-overview");
    if (!overview) {
      return;
    }
    const box = overview.getBoundingClientRect();
    const seen = scroller.clientWidth / scroller.scrollWidth;
    const fraction = ((event.clientX - box.left) / box.width - seen / 2) / Math.max(1e-9, 1 - seen);
    scroller.scrollLeft = fraction * (scroller.scrollWidth - scroller.clientWidth);
  }

  const observer = new ResizeObserver(() => panel.invokeMethodAsync("ResizeAsync", scroller.clientWidth).catch(() => { }));
  observer.observe(scroller);
  scroller.parentElement.addEventListener("click", onOverview);
  scroller.addEventListener("scroll", onScroll, { passive: true });
  scroller.addEventListener("wheel", onWheel, { passive: false });
  scroller.classList.add("ready");
  return {
    place(fraction) {
      // The user has scrolled meanwhile: the event of that is still to come, and counts.
      if (placed >= 0 && Math.abs(scroller.scrollLeft - placed) > 1) {
        return;
      }
      placed = Math.round(fraction * (scroller.scrollWidth - scroller.clientWidth));
      scroller.scrollLeft = placed;
      placed = scroller.scrollLeft;
    },
    focus() {
      scroller.querySelector(".entry[tabindex='0']")?.focus({ preventScroll: true });
    },
    detach() {
      observer.disconnect();
      scroller.parentElement?.removeEventListener("click", onOverview);
      scroller.removeEventListener("scroll", onScroll);
      scroller.removeEventListener("wheel", onWheel);
    },
  };
}
