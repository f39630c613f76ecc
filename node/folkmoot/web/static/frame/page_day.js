// @ts-check
// The day of a page ends at the hall's midnight, also on a phone that gets no updates.
import { firstPage, timeOf } from "./served_copies.js";

/** Return when a page's day ends, by this phone's clock. @param {Document} page */
const findMidnight = ({ body }) => ("off" in body.dataset ? timeOf(body) : Date.now()) + Number(body.dataset.night);
let midnight = findMidnight(firstPage);

/** Follow the day of a newer page. @param {Document} page */
export function noteDay(page) {
  midnight = findMidnight(page);
}

/** @param {HTMLFormElement} form */
export const dayOf = ({ dataset }) => dataset.day ?? dataset.today;

/** Return whether a form signs a day that has ended since the last update. @param {HTMLFormElement} form */
export const isFromYesterday = (form) => dayOf(form) !== undefined && Date.now() > midnight;
