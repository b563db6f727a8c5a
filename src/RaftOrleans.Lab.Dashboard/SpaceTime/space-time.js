// Moves the picture of messages by dragging and zooms it with the wheel. The server renders what is in sight.
"use strict";

// Distance of the wheel for one step of the zoom: a notch of a mouse, or many small moves on a touchpad.
const notch = 100;

// A pointer that moves less clicks.
const dragFrom = 4;

export function attach(picture, panel) {
  let shift = 0;
  let steps = 0;
  let pointer = 0;
  let isAsking = false;
  let wheel = 0;
  let drag = null;

  // One request at a time: what the user does meanwhile goes with the next.
  async function ask() {
    if (isAsking) {
      return;
    }
    isAsking = true;
    while (shift !== 0 || steps !== 0) {
      const [pixels, by] = [shift, steps];
      shift = steps = 0;
      await panel.invokeMethodAsync("Steer", pixels, by, pointer).catch(() => { });
    }
    isAsking = false;
  }

  function onWheel(event) {
    event.preventDefault();
    const isSideways = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
    if (isSideways) {
      shift -= event.deltaX || event.deltaY;
    } else {
      wheel += event.deltaY;
      steps -= Math.trunc(wheel / notch);
      wheel %= notch;
      pointer = picture.getBoundingClientRect().right - event.clientX;
    }
    ask();
  }

  function onDown(event) {
    if (event.button === 0) {
      drag = { x: event.clientX, isFar: false };
    }
  }

  function onMove(event) {
    if (!drag) {
      return;
    }
    drag.isFar ||= Math.abs(event.clientX - drag.x) > dragFrom;
    if (drag.isFar) {
      picture.classList.add("dragging");
      shift += event.clientX - drag.x;
      drag.x = event.clientX;
      ask();
    }
  }

  function onUp() {
    if (drag?.isFar) {
      picture.classList.remove("dragging");

      // The click at the end of a drag selects nothing. Without a click the next one counts again.
      const swallow = event => event.stopPropagation();
      addEventListener("click", swallow, { capture: true, once: true });
      setTimeout(() => removeEventListener("click", swallow, { capture: true }));
    }
    drag = null;
  }

  picture.addEventListener("wheel", onWheel, { passive: false });
  picture.addEventListener("pointerdown", onDown);
  addEventListener("pointermove", onMove);
  addEventListener("pointerup", onUp);
  addEventListener("pointercancel", onUp);
  picture.classList.add("ready");
  return {
    detach() {
      picture.removeEventListener("wheel", onWheel);
      picture.removeEventListener("pointerdown", onDown);
      removeEventListener("pointermove", onMove);
      removeEventListener("pointerup", onUp);
      removeEventListener("pointercancel", onUp);
    },
  };
}
