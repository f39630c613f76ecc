// @ts-check
// Tell whether decoded values have the types that the protocol gives them. A shape is a function that accepts a value.
import { isWeakPoint } from "../base/key.js";

/** @typedef {(value: any) => boolean} Shape */

/** @type {Shape} */
export const isBytes = (value) => value instanceof Uint8Array;
/** @type {Shape} */
export const isKey = (value) => isBytes(value) && value.length === 32;
/** @type {Shape} */
export const isSigner = (value) => isKey(value) && !isWeakPoint(value);
/** @type {Shape} */
export const isSignature = (value) => isBytes(value) && value.length === 64;
/** @type {Shape} */
export const isStrongSignature = (value) => isSignature(value) && !isWeakPoint(value.subarray(0, 32));
/** @type {Shape} */
export const isText = (value) => typeof value === "string";
/** @type {Shape} */
export const isBoolean = (value) => typeof value === "boolean";
/** @type {Shape} */
export const isInteger = (value) => ["number", "bigint"].includes(typeof value);
/** @type {Shape} */
export const isCount = (value) => isInteger(value) && value >= 0;
/** @type {Shape} */
export const isMap = (value) => typeof value === "object" && value !== null && !Array.isArray(value) && !isBytes(value);
/** @type {Shape} */
export const isAnything = () => true;

/** @type {(least: number, most: number | bigint) => Shape} */
export const between = (least, most) => (value) => isInteger(value) && least <= value && value <= most;
/** @type {(most: number) => Shape} */
export const bytesUpTo = (most) => (value) => isBytes(value) && value.length <= most;
/** @type {(shape: Shape) => Shape} */
export const nullOr = (shape) => (value) => value === null || shape(value);
/** @type {(shape: Shape) => Shape} */
export const optional = (shape) => (value) => value === undefined || shape(value);
/** @type {(shape: Shape, most?: number) => Shape} */
export const listOf = (shape, most = Infinity) => (value) => Array.isArray(value) && value.length <= most && value.every((item) => shape(item));
/** @type {(...shapes: Shape[]) => Shape} */
export const rowOf = (...shapes) => (value) => Array.isArray(value) && value.length <= shapes.length && shapes.every((shape, index) => shape(value[index]));

// A map with these fields, and perhaps others.
/** @type {(fields: Record<string, Shape>) => Shape} */
export const mapWith = (fields) => (value) => isMap(value) && Object.entries(fields).every(([name, shape]) => shape(value[name]));

// A map with these fields, and no others.
/** @type {(fields: Record<string, Shape>) => Shape} */
export const mapOf = (fields) => (value) => mapWith(fields)(value) && Object.keys(value).every((name) => Object.hasOwn(fields, name));
