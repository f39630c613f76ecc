// Types of the module /moot.js, which every hall provides for apps.

/** A comment on an entry. */
export interface Remark {
  id: string;
  author: string;
  member: string;
  /** Milliseconds since 1970. */
  time: number;
  /** Null if it was erased, or has not arrived yet. */
  text: string | null;
}

/** Something that a member has posted in this app. */
export interface Entry {
  id: string;
  /** The type of the entry, as given to `say`. */
  word: string;
  /** Null if the entry was erased, or its text has not arrived yet. */
  title: string | null;
  text: string | null;
  /** The values that the app stored with it. They can never be erased. */
  data: Record<string, any>;
  /** The name of the member who posted it. */
  author: string;
  /** That member's id. */
  member: string;
  /** Whether the current member posted it. */
  mine: boolean;
  /** Milliseconds since 1970. */
  time: number;
  erased: boolean;
  /** Whether members have hidden it. */
  folded: boolean;
  /** The pictures, for `picture`. */
  files: number[];
  comments: Remark[];
  /** The version of the app in which it was posted. */
  version: string;
  attachments: number[];
}

/** What an entry can contain in addition to its title. */
export interface More {
  text?: string;
  /** Strings, integers, booleans, null, lists and maps, at most 8 KB. */
  data?: Record<string, unknown>;
  /** Up to 4 pictures. */
  files?: Iterable<Blob> | null;
}

export interface Person {
  member: string;
  name: string;
}

export interface Here {
  council: string;
  /** The current member. */
  me: Person;
  people: Person[];
  /** The language of the hall's pages, such as `en`. */
  language: string;
  /** The entry whose link the member followed. */
  open: string | null;
}

/** Something that is open in the council, such as a vote. */
export interface Matter {
  id: string;
  title: string | null;
  /** Its deadline, in milliseconds since 1970. */
  until: number | null;
  /** Whether it is waiting for the current member. */
  asked: boolean;
  /** The actions that the current member can take, such as `motion.assent`. */
  can: string[];
  /** The address of its page, for a link. */
  address: string;
}

/** Return all entries, in an order that is the same for everyone. */
export function list(): Promise<Entry[]>;

/** Call `draw` with all entries now, and whenever data that the app has read changes. Resolves to a function that unsubscribes. */
export function follow(draw: (entries: Entry[]) => void | Promise<void>): Promise<() => void>;

/** Ask the member to post an entry: `say("lend", "I lend a drill")`. Resolves to its id, or to null if the member declines. */
export function say(word: string, title: string, more?: More): Promise<string | null>;

/** Ask the member to post up to 20 entries, with one question. Resolves to their ids, or to null. */
export function sayAll(entries: readonly (readonly [word: string, title: string, more?: More])[]): Promise<string[] | null>;

/** Ask the member to erase one of their entries. Its `data` stays. */
export function erase(id: string): Promise<string | null>;

/** Return the council, the current member and all others. */
export function here(): Promise<Here>;

/** Return what is open in the council. */
export function now(): Promise<Matter[]>;

/** Return an address for `<img>`, of a picture attached to an entry. */
export function picture(entry: Pick<Entry, "id">, place?: number): Promise<string>;
