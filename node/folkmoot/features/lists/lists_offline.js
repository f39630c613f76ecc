// Using lists without a connection (offline_rules.js).
import { setPressed } from "./pressed_buttons.js";

export const shoppingPage = { page: "list/shopping", hours: 1 };

export const listItem = { kind: "list.add" };

export const listMark = {
  kind: "list.mark",
  isToggle: true,
  areOpposite: (earlier, later) => ["taken free", "free taken"].includes(`${earlier.state} ${later.state}`),
  isForm: (dataset, on) => dataset.item === on,
  showTick(form, { state }) {
    const tick = form.querySelector("[aria-pressed]");
    if (tick) setPressed(tick, state === "taken");  // pressed again, it is as before
    return tick && form.closest("ul");
  },
};
