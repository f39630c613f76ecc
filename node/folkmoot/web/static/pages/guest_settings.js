// Decide whether search engines may list the public pages.
import { call } from "../sending/submit_operation.js";

export const searchEngines = ({ path }, { listed }) => call(`${path}/guests`, { listed: listed !== undefined });
