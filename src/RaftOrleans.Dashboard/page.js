// Loads the page again and again, and shows its new content. A page that cannot be loaded says that it is out of date.
"use strict";

const intervalMs = 5000;
const timeoutMs = 20000;
let updatedAt = new Date();

function showAge(isCurrent) {
    const time = updatedAt.toLocaleString();
    document.body.classList.toggle("stale", !isCurrent);
    document.getElementById("age").textContent = isCurrent
        ? `Updated ${time}`
        : `Out of date since ${time}: the application does not answer, or you must sign in again.`;
    if (!isCurrent) {
        document.title = "Out of date - Raft cluster";
    }
}

function show(page) {
    const shown = document.getElementById("raft-cluster");
    const loaded = page?.getElementById("raft-cluster");
    if (loaded) {
        updatedAt = new Date();
        document.title = page.title;

        // Content that is replaced loses the user's selection.
        if (!loaded.isEqualNode(shown)) {
            shown.replaceWith(loaded);
        }
    }

    showAge(Boolean(loaded));
    setTimeout(refresh, intervalMs);
}

// Unlike fetch with DOMParser, this also works under a policy that requires trusted types.
function refresh() {
    const request = new XMLHttpRequest();
    request.open("GET", location.href);
    request.responseType = "document";
    request.timeout = timeoutMs;
    request.onloadend = () => show(request.response);
    request.send();
}

showAge(true);
setTimeout(refresh, intervalMs);
