// Set up a member's e-mails and calendar.
import { call, callPatiently } from "../sending/submit_operation.js";

export const calendar = ({ path }, { open }) => call(`${path}/calendar`, { open: open !== undefined });
export const mail = ({ path }, _, formData) => callPatiently(`${path}/mail`, { address: formData.get("address") ?? "" });
export const digits = ({ path }, _, formData) => call(`${path}/mail/digits`, { digits: formData.get("digits") });
