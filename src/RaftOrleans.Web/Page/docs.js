// Starts Swagger UI. Its own start needs eval for an interceptor, and cannot ask for the token that the description requires.
'use strict';

const token = document.getElementById('token');
const error = document.getElementById('error');

// Behind a proxy, only the browser knows the address of the host.
const root = new URL('..', location).href.slice(0, -1);

function authorize(request) {
  if (token.value.trim()) request.headers.Authorization = `Bearer ${token.value.trim()}`;
  return request;
}

async function load() {
  try {
    const response = await fetch(`${root}/openapi/v1.json`, authorize({ headers: {} }));
    const answer = await response.json();
    if (!response.ok) throw new Error(answer.detail);
    const spec = { ...answer, servers: [{ url: root }] };
    SwaggerUIBundle({ spec, dom_id: '#routes', requestInterceptor: authorize, filter: true, tryItOutEnabled: true, validatorUrl: null });
    error.textContent = '';
    token.removeEventListener('change', load);
  } catch (failure) {
    error.textContent = failure.message;
  }
}

token.addEventListener('change', load);
load();
