// Saves what a page shows as an SVG file that needs nothing else: colours for white paper, and fonts by generic names.
"use strict";

const svgNamespace = "http://www.w3.org/2000/svg";
const shapes = "path, line, circle, ellipse, rect, polygon, polyline, text";
const controls = ".steer";
const geometry = [
  "x", "y", "x1", "x2", "y1", "y2", "cx", "cy", "r", "rx", "ry", "width", "height", "d", "points", "viewBox", "preserveAspectRatio", "pathLength",
];

// A key may hold characters that XML forbids, and XMLSerializer writes them as they are.
const notInXml = /[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu;

export function save(selector, name) {
  saveText(new XMLSerializer().serializeToString(inLight(() => draw([...document.querySelectorAll(selector)]))), name);
}

export function saveText(text, name) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text.replace(notInXml, "\uFFFD")], { type: "image/svg+xml" }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

// Copies the HTML of a frame with a part of this page. Returns it if the browser forbids copying.
export async function copyFrame(part) {
  const address = new URL(location.href);
  ["view", "node", "peer", "entry", "message", "at", "nodes", "kinds", "lesson"].forEach(name => address.searchParams.delete(name));
  address.searchParams.set("embed", part);
  const html = `<iframe src="${address.href.replaceAll("&", "&amp;")}" width="640" height="480" title="Raft"></iframe>`;
  try {
    await navigator.clipboard.writeText(html);
    return null;
  } catch {
    return html;
  }
}

// Reads styles as they are on a light page. The browser paints nothing meanwhile.
function inLight(work) {
  const [still, light] = ["* { transition: none !important; }", ":root { color-scheme: light !important; }"].map(rule => {
    const style = document.createElement("style");
    style.textContent = rule;
    document.head.append(style);
    return style;
  });
  try {
    return work();
  } finally {
    light.remove();

    // Without this, the colours of a dark page would fade in again.
    getComputedStyle(document.body).color;
    still.remove();
  }
}

function make(name, attributes = {}) {
  const element = document.createElementNS(svgNamespace, name);
  for (const [key, value] of Object.entries(attributes)) {
    element.setAttribute(key, typeof value === "number" ? +value.toFixed(2) : value);
  }
  return element;
}

// Draws the parts of a picture, such as its title and its legend, one below the other.
function draw(parts) {
  const gap = 8;
  const boxes = parts.map(part => part.getBoundingClientRect());
  const width = Math.ceil(Math.max(...boxes.map(box => box.width)));
  const height = Math.ceil(boxes.reduce((sum, box) => sum + box.height + gap, -gap));
  const svg = make("svg", { viewBox: `0 0 ${width} ${height}`, width, height });
  svg.append(make("rect", { width: "100%", height: "100%", fill: "#ffffff" }));
  let top = 0;
  parts.forEach((part, place) => {
    drawElement(part, { left: boxes[place].left, top: boxes[place].top - top }, svg);
    top += boxes[place].height + gap;
  });
  return svg;
}

function isHidden(style) {
  return style.display === "none" || style.visibility === "hidden" || style.opacity === "0";
}

const canvas = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
const pixels = new Map();

// Red, green, blue and opacity of a colour in any notation of CSS.
function pixelOf(colour) {
  if (!pixels.has(colour)) {
    canvas.clearRect(0, 0, 1, 1);
    canvas.fillStyle = colour;
    canvas.fillRect(0, 0, 1, 1);
    pixels.set(colour, canvas.getImageData(0, 0, 1, 1).data);
  }
  return pixels.get(colour);
}

// Adds a colour with its opacity, as programs without CSS read it.
function paint(element, property, value) {
  const [red, green, blue, opacity] = value === "none" ? [0, 0, 0, 0] : pixelOf(value);
  if (opacity === 0) {
    element.setAttribute(property, "none");
    return false;
  }
  element.setAttribute(property, `rgb(${red},${green},${blue})`);
  if (opacity < 255) {
    element.setAttribute(`${property}-opacity`, +(opacity / 255).toFixed(2));
  }
  return true;
}

function setFont(element, style) {
  element.setAttribute("font-family", style.fontFamily.includes("monospace") ? "monospace" : "sans-serif");
  element.setAttribute("font-size", parseFloat(style.fontSize));
  element.setAttribute("font-weight", style.fontWeight);
}

// Copies an element of an SVG with its computed style.
function copy(element) {
  const style = getComputedStyle(element);
  if (isHidden(style)) {
    return null;
  }
  const copied = make(element.localName);
  geometry.filter(name => element.hasAttribute(name)).forEach(name => copied.setAttribute(name, element.getAttribute(name)));
  const transform = style.transform === "none" ? element.getAttribute("transform") : style.transform;
  if (transform) {
    copied.setAttribute("transform", transform);
  }
  if (style.opacity !== "1") {
    copied.setAttribute("opacity", style.opacity);
  }
  if (element.localName === "svg" && style.overflow === "visible") {
    copied.setAttribute("overflow", "visible");
  }
  if (element.matches(shapes)) {
    const isFilled = element.localName !== "line" && paint(copied, "fill", style.fill);
    const isDrawn = paint(copied, "stroke", style.stroke);
    if (!isFilled && !isDrawn) {
      return null;
    }
    if (isDrawn) {
      copied.setAttribute("stroke-width", parseFloat(style.strokeWidth));
      copied.setAttribute("stroke-linecap", style.strokeLinecap);
      copied.setAttribute("stroke-linejoin", style.strokeLinejoin);
      if (style.strokeDasharray !== "none") {
        copied.setAttribute("stroke-dasharray", style.strokeDasharray.replaceAll("px", ""));
      }
    }
  }
  if (element.localName === "text") {
    setFont(copied, style);
    copied.setAttribute("text-anchor", style.textAnchor);
    copied.setAttribute("paint-order", style.paintOrder);
    copied.textContent = element.textContent;
  } else if (element.localName === "title") {
    copied.textContent = element.textContent;
  } else {
    copied.append(...[...element.children].map(copy).filter(child => child));
  }
  return copied;
}

function drawElement(element, box, svg) {
  const style = getComputedStyle(element);
  const place = element.getBoundingClientRect();
  if (isHidden(style) || place.width <= 1 || element.matches(controls)) {
    return;
  }
  const [x, y] = [place.left - box.left, place.top - box.top];
  if (element.localName === "svg") {
    const copied = copy(element);
    Object.entries({ x, y, width: place.width, height: place.height }).forEach(([name, value]) => copied.setAttribute(name, value));
    svg.append(copied);
    return;
  }
  drawBox(style, { x, y, width: place.width, height: place.height }, svg);
  for (const child of element.childNodes) {
    if (child.nodeType === Node.TEXT_NODE) {
      drawText(child, style, place, box, svg);
    } else if (child.nodeType === Node.ELEMENT_NODE) {
      drawElement(child, box, svg);
    }
  }
}

function drawBox(style, { x, y, width, height }, svg) {
  const left = parseFloat(style.borderLeftWidth);
  const isFramed = parseFloat(style.borderTopWidth) > 0;
  const hasOutline = !isFramed && style.outlineStyle !== "none" && style.outlineStyle !== "auto";
  const line = isFramed ? left : hasOutline ? 1 : 0;
  const rect = make("rect", {
    x: x + line / 2, y: y + line / 2, width: Math.max(0, width - line), height: Math.max(0, height - line), rx: parseFloat(style.borderTopLeftRadius) || 0,
  });
  const isFilled = paint(rect, "fill", style.backgroundColor);
  const isDrawn = line > 0 && paint(rect, "stroke", isFramed ? style.borderTopColor : style.outlineColor);
  if (isDrawn) {
    rect.setAttribute("stroke-width", line);
    const look = isFramed ? style.borderTopStyle : style.outlineStyle;
    if (look !== "solid") {
      rect.setAttribute("stroke-dasharray", look === "dotted" ? "1 2" : "3 2");
    }
  }
  if (isFilled || isDrawn) {
    svg.append(rect);
  }
  if (!isFramed && left > 0) {
    const edge = make("rect", { x, y, width: left, height });
    if (paint(edge, "fill", style.borderLeftColor)) {
      svg.append(edge);
    }
  }
}

// Draws each line of a text in the width that it has here, because other computers have other fonts.
function drawText(node, style, parent, box, svg) {
  const range = document.createRange();
  const lines = [];
  for (let i = 0; i < node.length; i++) {
    range.setStart(node, i);
    range.setEnd(node, i + 1);
    const place = range.getBoundingClientRect();
    if (place.width === 0) {
      continue;
    }
    if (lines.length === 0 || place.top > lines.at(-1).top + 3) {
      lines.push({ text: "", left: place.left, top: place.top, height: place.height });
    }
    Object.assign(lines.at(-1), { text: lines.at(-1).text + node.data[i], right: place.right });
  }
  canvas.font = `${style.fontWeight} ${style.fontSize} ${style.fontFamily}`;
  const { fontBoundingBoxAscent: above, fontBoundingBoxDescent: below } = canvas.measureText("x");
  for (const line of lines.filter(one => one.text.trim())) {
    const isCut = style.overflow !== "visible" && line.right > parent.right + 1;
    if (isCut) {
      const share = (parent.right - line.left) / (line.right - line.left);
      line.text = `${line.text.slice(0, Math.max(1, Math.floor(line.text.length * share) - 1))}…`;
      line.right = parent.right;
    }
    const text = make("text", {
      x: line.left - box.left, y: line.top - box.top + line.height * above / (above + below), textLength: line.right - line.left, lengthAdjust: "spacingAndGlyphs",
    });
    text.setAttributeNS("http://www.w3.org/XML/1998/namespace", "xml:space", "preserve");
    setFont(text, style);
    paint(text, "fill", style.color);
    text.textContent = line.text;
    svg.append(text);
  }
}
