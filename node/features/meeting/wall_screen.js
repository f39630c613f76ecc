// The hall's own screen, on which no one is signed in: it shows the wall of a meeting, and signs nothing.
import { listen } from "./live_update.js";
import { tellSpeaker, wallClock } from "./meeting.js";
import "./page_marks.js";
import { replyParts } from "./page_parts.js";

// Updates wait for this part, which only loads beside page.js. This screen has no forms for it to watch.
replyParts.stale_forms = { noteNewest() {}, renewIdleForms() {} };
wallClock();
tellSpeaker(null, document.getElementById("tells"));
listen("wall", async () => {});
