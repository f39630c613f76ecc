// @ts-check
// A large file may take an hour, so its time limit applies to each pause. Only XMLHttpRequest reports the progress.

// There is no progress while the system's buffer drains, so the limit allows for that on the slowest connection.
const ANSWER_MS = 60000, BUFFER_BYTES = 500000, SLOWEST_BYTES_PER_MS = 2;

// Do what `fetch` does, but give up if the upload stalls.
/** @type {(path: string, options: { method: string, headers: Record<string, string>, body: Bytes, signal?: AbortSignal }) => Promise<Response>} */
export async function fetchUnlessStalled(path, { method, headers, body, signal }) {
  if (signal?.aborted) throw signal.reason;
  const request = new XMLHttpRequest();
  let timer = 0;
  function restartTimer() {
    clearTimeout(timer);
    timer = setTimeout(() => request.abort(), ANSWER_MS + Math.min(body.length, BUFFER_BYTES) / SLOWEST_BYTES_PER_MS);
  }
  await new Promise((resolve, reject) => {
    request.onload = resolve;
    request.onerror = request.onabort = reject;
    request.upload.onprogress = restartTimer;
    signal?.addEventListener("abort", () => request.abort());
    request.open(method, path);
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
    restartTimer();
    request.send(body);
  }).finally(() => clearTimeout(timer));
  return new Response(request.responseText, { status: request.status, statusText: request.statusText });
}
