// The people whom this phone helps to vote on paper. A locked key of each of them is stored here.
import { listed } from "../base/shared_computer.js";

export const PREFIX = "paper ";

export const helped = async (council) => (await listed(PREFIX)).filter((one) => one.council === council);

// Earlier releases stored another key each time that someone was added.
export const keysFor = async (council, membership) => (await helped(council)).filter((one) => one.membership === membership);

export async function keyFor(council, membership) {
  const [found] = await keysFor(council, membership);
  if (!found) throw new Error("unknown");
  return found;
}
