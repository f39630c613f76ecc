// @ts-check
// Browsers wait without end on a connection that died unnoticed. A large file may take an hour, though, so these time
// limits apply to each pause.

export const SILENCE_SECONDS = 60;
const SLOWEST_BYTES_PER_SECOND = 2000, BUFFER_BYTES = 500000;

// Call `onSilence` unless `stop` is called in time. `restart` begins that time again.
/** @type {(seconds: number, onSilence: () => void) => { restart: () => void, stop: () => void }} */
export function watchSilence(seconds, onSilence) {
  let timer = 0;
  const stop = () => clearTimeout(timer);
  function restart() {
    stop();
    timer = setTimeout(onSilence, seconds * 1000);
  }
  restart();
  return { restart, stop };
}

// Do what `fetch` does, but fail if the response stalls. It reports no progress of an upload, which gets extra time.
/** @type {(address: string, options?: RequestInit & { body?: string | Bytes, seconds?: number }) => Promise<Response>} */
export async function fetchUnlessStalled(address, { seconds = SILENCE_SECONDS, signal, ...options } = {}) {
  if (signal?.aborted) throw signal.reason;
  const controller = new AbortController(), abort = () => controller.abort(new TypeError("fetch"));
  signal?.addEventListener("abort", abort);
  const { restart, stop } = watchSilence(seconds + (options.body?.length ?? 0) / SLOWEST_BYTES_PER_SECOND, abort);
  const response = await fetch(address, { ...options, signal: controller.signal }).finally(stop);
  if (!response.body || response.status === 204) return response;
  restart();
  const progress = new TransformStream({
    // Not all browsers pass the reason on to a body that is being read.
    start: (output) => (controller.signal.onabort = () => output.error(controller.signal.reason)),
    transform(piece, output) {
      restart();
      output.enqueue(piece);
    },
    flush: stop,
  });
  return new Response(response.body.pipeThrough(progress), response);
}

// Send an opened request. Once it has ended, return whether that is because it stalled.
/** @type {(request: XMLHttpRequest, body?: string | Bytes, seconds?: number) => Promise<boolean>} */
export const sendUnlessStalled = (request, body, seconds = SILENCE_SECONDS) =>
  new Promise((resolve) => {
    // There is no progress while the system's buffer drains.
    const { restart, stop } = watchSilence(seconds + Math.min(body?.length ?? 0, BUFFER_BYTES) / SLOWEST_BYTES_PER_SECOND, () => {
      resolve(true);
      request.abort();
    });
    request.onprogress = request.upload.onprogress = restart;
    // Chromium ends a request on a dead connection with `timeout`, and not with `error`.
    request.onloadend = () => {
      stop();
      resolve(false);
    };
    request.send(body);
  });

// The same as `fetchUnlessStalled`, for a large body. Only XMLHttpRequest reports its progress.
/** @type {(path: string, options: { method: string, headers: Record<string, string>, body: Bytes, signal?: AbortSignal }) => Promise<Response>} */
export async function uploadUnlessStalled(path, { method, headers, body, signal }) {
  if (signal?.aborted) throw signal.reason;
  const request = new XMLHttpRequest();
  signal?.addEventListener("abort", () => request.abort());
  request.open(method, path);
  for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
  await sendUnlessStalled(request, body);
  if (!request.status) throw new TypeError("fetch");
  return new Response(request.responseText, { status: request.status, statusText: request.statusText });
}
