// @ts-check
// Time limits and retries for all that waits to be sent: the outbox (outbox.js), and votes (vote_queue.js).
import { withinSeconds } from "../base/browser_storage.js";
import { Away, isUnanswered } from "./submit_operation.js";

// The hall takes one upload of a member at a time, and may still count one that broke off. A restored hall takes
// texts once someone has confirmed it.
/** @type {(error: any) => boolean} */
export const isTemporary = (error) => isUnanswered(error) || ["upload", "restored"].includes(error.rule) || ["storage", "full"].includes(error.message);

// Return the result of a request, or throw `Away` if it takes too long, as on a connection that died unnoticed. Its
// signal then frees the connection. So does `cancelled`.
/** @type {<T>(seconds: number, request: (signal: AbortSignal) => Promise<T>, cancelled?: AbortSignal) => Promise<T>} */
export async function unlessSilent(seconds, request, cancelled) {
  if (cancelled?.aborted) throw new Away();
  const controller = new AbortController();
  cancelled?.addEventListener("abort", () => controller.abort());
  const answer = request(controller.signal);
  await withinSeconds(seconds, Promise.allSettled([answer])).catch(() => {
    controller.abort();
    throw new Away();
  });
  return answer;
}

const ASK_HOLDER_MS = 3000, MAX_UNANSWERED = 2;

// Return the result of `work`, for which tabs take turns. A frozen tab keeps its locks, so the work goes ahead without
// the lock if its holder does not answer. It must therefore be safe to run twice, as the outbox's stored steps are.
/** @type {<T>(name: string, work: () => Promise<T>) => Promise<T>} */
export async function withLock(name, work) {
  if (!navigator.locks) return work();
  const channel = new BroadcastChannel(`lock ${name}`), waiting = new AbortController();
  let isWorking = false, unanswered = 0;
  channel.onmessage = ({ data }) => {
    if (data === "working") unanswered = 0;
    else if (isWorking) channel.postMessage("working");
  };
  const timer = setInterval(() => (unanswered++ < MAX_UNANSWERED ? channel.postMessage("waiting") : waiting.abort()), ASK_HOLDER_MS);
  function begin() {
    isWorking = true;
    clearInterval(timer);
    return work();
  }
  try {
    return await navigator.locks.request(name, { signal: waiting.signal }, begin);
  } catch (error) {
    if (isWorking || !waiting.signal.aborted) throw error;
    return await begin();
  } finally {
    clearInterval(timer);
    channel.close();
  }
}

const FIRST_PAUSE_MS = 3000;

// Return functions that start `attempt`, either `now` or `soon`. It is repeated with growing pauses until it returns
// true, and never runs twice at a time.
/** @type {(attempt: () => Promise<boolean>, longestPauseMs: number) => { now: () => Promise<void>, soon: () => void }} */
export function createRetries(attempt, longestPauseMs) {
  let isRunning = false, isWanted = false, timer = 0;
  function schedule(pause = FIRST_PAUSE_MS) {
    clearTimeout(timer);
    timer = setTimeout(run, pause, Math.min(2 * pause, longestPauseMs));
  }
  async function run(pause = FIRST_PAUSE_MS) {
    isWanted = isRunning;
    if (isRunning) return;
    isRunning = true;
    clearTimeout(timer);
    const isComplete = await attempt().catch(() => false);  // the storage may answer next time
    isRunning = false;
    if (isWanted) run();
    else if (!isComplete) schedule(pause);
  }
  return { now: () => run(), soon: () => schedule() };
}
