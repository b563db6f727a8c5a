// Animates the ring that the server renders: nodes, election timers and messages. The server sends a few frames a second; this script
// computes everything between them.

const svgNamespace = "http://www.w3.org/2000/svg";

// Duration of a flight on the screen. At the speed of a real network users would see nothing.
const flightSeconds = 0.55;

// A node glides two thirds of the way to its new place in this time.
const glideMs = 110;

// Every link has twenty heartbeats a second; the ring shows one now and then.
const routineSeconds = 0.9;
const routine = new Set(["heartbeat", "append", "reply"]);
const mostFlights = 80;

// If time is slower than this, messages are shown at their real places.
const slow = 0.02;

// A message that takes longer than this on the screen, because a user holds it back, is shown at its real place at any speed.
const longSeconds = 1;

const circle = "M4.5 0A4.5 4.5 0 1 1 -4.5 0A4.5 4.5 0 1 1 4.5 0Z";
const diamond = "M0 -9L9 0L0 9L-9 0Z";
const shapes = { vote: diamond, "vote-reply": diamond, append: "M-8 -6H8V6H-8Z", snapshot: "M-11 -11H11V11H-11Z", transfer: "M-8 8L0 -10L8 8Z" };

// Users who want less motion see states and timers change, and messages under way stand still on their link.
const calm = matchMedia("(prefers-reduced-motion: reduce)");

// Distance of a message under way from the edge of a node: outside the arc of its timer and the spotlight.
const besideNode = 24;

// A message that stands still does not catch the eye, so it is larger.
const stillScale = 1.5;

// Shortest distance of a drag, and longest distance to another node that the dragged one joins.
const dragFrom = 60;
const joinWithin = 150;

export function attach(svg, page) {
  const places = new Map();
  const flights = new Map();
  const lastSeen = new Map();
  const lastShown = new Map();
  let frame = null;
  let receivedAt = 0;
  let drawnAt = 0;
  let timeoutId = 0;
  let isFirst = true;
  let drag = null;

  function update(next) {
    if (next.time < frame?.time) {
      // The world was rewound: the same messages come again.
      lastSeen.clear();
    }
    frame = next;
    receivedAt = performance.now();
    const present = new Set();
    for (const node of svg.querySelectorAll("g.node")) {
      const id = node.dataset.id;
      const target = { x: +node.dataset.x, y: +node.dataset.y };
      const place = places.get(id) ?? { x: target.x, y: target.y };
      places.set(id, Object.assign(place, { target, node, timer: node.querySelector(".timer") }));
      present.add(id);
    }
    for (const id of places.keys()) {
      if (!present.has(id)) {
        places.delete(id);
      }
    }
    takeMessages(next.messages);
    isFirst = false;
  }

  function takeMessages(messages) {
    const underWay = new Set();
    for (const message of messages) {
      if (message.id > 0) {
        underWay.add(message.id);
        const isSeen = frame.speed < slow || message.at - frame.time > frame.speed * longSeconds;
        if (isSeen && !flights.has(message.id)) {
          fly(message.id, message, null);
        }
        continue;
      }
      const link = `${message.from} ${message.to} ${message.kind}`;
      if (message.at <= (lastSeen.get(link) ?? -1)) {
        continue;
      }
      lastSeen.set(link, message.at);
      const now = performance.now();
      const isTooOften = routine.has(message.kind) && now - (lastShown.get(link) ?? -Infinity) < routineSeconds * 1000;
      if (!isFirst && !calm.matches && !isTooOften && flights.size < mostFlights && frame.speed >= slow) {
        lastShown.set(link, now);
        fly(`${link} ${message.at}`, message, now);
      }
    }
    for (const [key, flight] of flights) {
      if (flight.started === null && !underWay.has(key)) {
        flight.started = performance.now() - (calm.matches ? 1 : flight.progress) * flightSeconds * 1000;
      }
    }
  }

  // A message under way has no start: the world's time determines its place.
  function fly(key, message, started) {
    const dot = document.createElementNS(svgNamespace, "path");
    dot.setAttribute("class", `message ${message.kind}${message.refusal ? " refusal" : ""}`);
    dot.setAttribute("d", shapes[message.kind] ?? circle);
    if (message.id > 0) {
      dot.dataset.message = message.id;
    }
    svg.querySelector(".messages")?.append(dot);
    const first = 0.12 * (onLinkOf(message).length % 4);
    flights.set(key, { message, started, dot, first, seenAt: frame.time, progress: 0 });
  }

  function onLinkOf({ from, to }) {
    return [...flights.values()].filter(one => one.started === null && one.message.from === from && one.message.to === to);
  }

  // How far a message under way has come, from 0 to 1. While nothing moves, those of a link share it evenly, in the order of their arrival.
  function shareOf(flight, now) {
    if (frame.speed === 0 || calm.matches) {
      const queue = onLinkOf(flight.message).sort((one, other) => one.message.at - other.message.at);
      return 1 - (queue.indexOf(flight) + 0.5) / queue.length;
    }
    const whole = Math.max(flight.message.at - flight.seenAt, 1e-6);
    return flight.first + (1 - flight.first) * Math.min(1, Math.max(0, (timeAt(now) - flight.seenAt) / whole));
  }

  // Each write makes the browser paint again, also if the value is the same.
  function set(element, name, value) {
    if (element && element.getAttribute(name) !== value) {
      element.setAttribute(name, value);
    }
  }

  function draw(now) {
    if (frame) {
      drawNodes(now);
      drawLinks();
      drawSides();
      drawFlights(now);
      svg.classList.toggle("placed", true);
    }
    drawnAt = now;
    timeoutId = requestAnimationFrame(draw);
  }

  function timeAt(now) {
    return frame.time + (now - receivedAt) / 1000 * frame.speed;
  }

  function drawNodes(now) {
    const time = timeAt(now);
    for (const [id, place] of places) {
      const target = drag?.id === id && drag.isFar ? drag : place.target;
      const pace = calm.matches ? 1 : 1 - Math.exp((drawnAt - now) / glideMs);
      place.x += (target.x - place.x) * pace;
      place.y += (target.y - place.y) * pace;
      set(place.node, "transform", `translate(${place.x.toFixed(1)} ${place.y.toFixed(1)})`);
      const stands = frame.timers[id];
      const left = stands === undefined ? 0 : Math.min(1, Math.max(0, (stands - time) / frame.timeout));
      set(place.timer, "stroke-dasharray", `${left.toFixed(3)} 1`);
    }
  }

  function drawLinks() {
    for (const link of svg.querySelectorAll("g.link")) {
      const from = places.get(link.dataset.from);
      const to = places.get(link.dataset.to);
      if (!from || !to) {
        continue;
      }
      const key = `${from.x.toFixed(1)} ${from.y.toFixed(1)} ${to.x.toFixed(1)} ${to.y.toFixed(1)}`;
      if (link.drawnAs === key) {
        continue;
      }
      link.drawnAs = key;
      for (const line of link.querySelectorAll("line")) {
        line.setAttribute("x1", from.x.toFixed(1));
        line.setAttribute("y1", from.y.toFixed(1));
        line.setAttribute("x2", to.x.toFixed(1));
        line.setAttribute("y2", to.y.toFixed(1));
      }
      const angle = Math.atan2(to.y - from.y, to.x - from.x) * 180 / Math.PI;
      link.querySelector(".mark").setAttribute(
        "transform", `translate(${((from.x + to.x) / 2).toFixed(1)} ${((from.y + to.y) / 2).toFixed(1)}) rotate(${angle.toFixed(1)})`);
    }
  }

  function drawSides() {
    for (const side of svg.querySelectorAll("path.side")) {
      const members = side.dataset.members.split(" ").map(id => places.get(id)).filter(Boolean);
      set(side, "d", `M${members.map(place => `${place.x.toFixed(1)} ${place.y.toFixed(1)}`).join("L")}Z`);
    }
  }

  function drawFlights(now) {
    for (const [key, flight] of flights) {
      const from = places.get(flight.message.from);
      const to = places.get(flight.message.to);
      const length = from && to ? Math.hypot(to.x - from.x, to.y - from.y) || 1 : 1;
      if (flight.started !== null) {
        // A busy browser draws late, so the start may be in the future.
        flight.progress = Math.max(0, now - flight.started) / 1000 / flightSeconds;
      } else {
        // Users can click this message, so it must not lie under a node.
        const edge = Math.min(0.45, (Number(svg.dataset.radius) + besideNode) / length);
        flight.progress = edge + (1 - 2 * edge) * shareOf(flight, now);
      }
      if (flight.progress >= 1 || !from || !to) {
        flight.dot.remove();
        flights.delete(key);
        continue;
      }
      // Each direction has its side of the link, so that request and answer do not cover each other.
      const x = from.x + (to.x - from.x) * flight.progress - (to.y - from.y) / length * 8;
      const y = from.y + (to.y - from.y) * flight.progress + (to.x - from.x) / length * 8;
      const scale = flight.started === null && frame.speed === 0 ? stillScale : 1;
      set(flight.dot, "transform", `translate(${x.toFixed(1)} ${y.toFixed(1)}) scale(${scale})`);
    }
  }

  function pointOf(event) {
    const matrix = svg.getScreenCTM().inverse();
    return { x: event.clientX * matrix.a + matrix.e, y: event.clientY * matrix.d + matrix.f };
  }

  // The node that a dragged one joins if it is dropped now.
  function joinedBy(dragged) {
    return [...places]
      .filter(([id]) => id !== dragged.id)
      .map(([id, place]) => ({ id, distance: Math.hypot(place.x - dragged.x, place.y - dragged.y) }))
      .filter(other => other.distance < joinWithin)
      .sort((one, other) => one.distance - other.distance)[0];
  }

  function onDown(event) {
    const node = event.target.closest?.("g.node");
    if (node && event.button === 0) {
      drag = { id: node.dataset.id, from: pointOf(event), isFar: false };
    }
  }

  function onMove(event) {
    if (drag) {
      Object.assign(drag, pointOf(event));
      drag.isFar ||= Math.hypot(drag.x - drag.from.x, drag.y - drag.from.y) > dragFrom;
      svg.classList.toggle("dragging", drag.isFar);
      svg.classList.toggle("joining", drag.isFar && joinedBy(drag) !== undefined);
    }
  }

  function onUp() {
    const dropped = drag;
    drag = null;
    svg.classList.remove("dragging", "joining");
    if (!dropped?.isFar) {
      return;
    }
    // The click at the end of a drag selects nothing.
    addEventListener("click", event => event.stopPropagation(), { capture: true, once: true });
    page.invokeMethodAsync("MoveNodeAsync", dropped.id, joinedBy(dropped)?.id ?? "", dropped.x, dropped.y);
  }

  function onClick(event) {
    const flight = [...flights.values()].find(one => one.dot === event.target);
    if (flight?.started === null) {
      page.invokeMethodAsync("ChooseMessage", flight.message.id);
    } else if (flight) {
      page.invokeMethodAsync("ReadMessage", flight.message.from, flight.message.to, flight.message.what);
    }
  }

  svg.addEventListener("pointerdown", onDown);
  svg.addEventListener("click", onClick);
  addEventListener("pointermove", onMove);
  addEventListener("pointerup", onUp);
  timeoutId = requestAnimationFrame(draw);
  return {
    update,
    detach() {
      cancelAnimationFrame(timeoutId);
      removeEventListener("pointermove", onMove);
      removeEventListener("pointerup", onUp);
      flights.clear();
    },
  };
}
