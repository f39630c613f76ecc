// The ready-made lists. form_actions.js passes these functions on to the pages.
import { parseOperation } from "./ids.js";
import { sayAll } from "./submit_operation.js";

export async function addItem({ say }, { to }, formData) {
  await say("list.add", { to, title: 0 }, { texts: [formData.get("title").trim().replace(/\s+/g, " ")] });
}

const buildMark = (item, state) => ["list.mark", { item: parseOperation(item), state }, { needs: [item] }];

// A tick is set and removed with the same button.
export async function markItem({ say }, { item, state }, _, __, button) {
  await say(...buildMark(item, state ?? (button.ariaPressed === "true" ? "free" : "taken")));
}

export const clearItems = ({ council, device }, { items }) => sayAll(device, council, items.split(" ").map((item) => buildMark(item, "gone")));
