// The hall's own screen, on which no one is signed in: it shows the wall of a meeting, and signs nothing.
import { listen } from "./live_update.js";
import { tellSpeaker, wallClock } from "./meeting.js";
import "./page_marks.js";

wallClock();
tellSpeaker(null, document.getElementById("tells"));
listen("wall", async () => {});
