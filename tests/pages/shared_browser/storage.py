"""Read what the browser holds straight from its storage, without the pages' scripts."""

from dataclasses import dataclass

from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import derive_public_key

from .record import PINS, SECOND_PINS

_OPEN = """const finish = (request) => new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
  const opening = indexedDB.open("folkmoot", 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore("kept");
  const database = await finish(opening);
  const store = database.transaction("kept", "readwrite").objectStore("kept");
  database.close();"""
# `Phones` makes every PIN take one round.
_READ = f"""async (pins) => {{
  {_OPEN}
  const [names, values] = await Promise.all([finish(store.getAllKeys()), finish(store.getAll())]);
  const entries = names.map((name, index) => [name, values[index]]);
  const unlock = async ({{ salt, iv, sealed }}, pin) => {{
    const material = await crypto.subtle.importKey("raw", new TextEncoder().encode(pin), "PBKDF2", false, ["deriveKey"]);
    const how = {{ name: "PBKDF2", hash: "SHA-256", salt, iterations: 1 }};
    const lock = await crypto.subtle.deriveKey(how, material, {{ name: "AES-GCM", length: 256 }}, false, ["decrypt"]);
    return [...new Uint8Array(await crypto.subtle.decrypt({{ name: "AES-GCM", iv }}, lock, sealed))];
  }};
  const isLocked = ([name]) => name.startsWith("shut ");
  const locked = entries.filter(isLocked).map(([, value]) => Promise.any(pins.map((pin) => unlock(value, pin))));
  const {{ device, words }} = Object.fromEntries(entries);
  const others = entries.filter((entry) => !isLocked(entry));
  return {{
    device: device ? [...device.publicKey] : null,
    words: words ? [...words] : null,
    locked: await Promise.all(locked),
    unreadable: entries.filter(isLocked).flatMap(([, {{ secret, publicKey }}]) => (secret ? [[...publicKey]] : [])),
    text: JSON.stringify([others, {{ ...localStorage }}], (_, one) => (typeof one === "bigint" ? String(one) : one)),
  }};
}}"""
_KEEP = f"""async ([name, value]) => {{
  {_OPEN}
  await finish(store.put(value, name));
}}"""


@dataclass(frozen=True)
class Holdings:
    """The keys in the browser. Words are named by their person key.

    open_device, open_words: what is stored without a PIN or is unlocked, or None.
    locked: the device keys and words that are stored behind a PIN.
    text: all that is not behind a PIN.
    """

    open_device: str | None
    open_words: str | None
    locked: frozenset[str]
    text: str

    @property
    def keys(self):
        return self.locked | {self.open_device, self.open_words} - {None}


def read_holdings(page):
    stored = page.evaluate(_READ, [*PINS.values(), *SECOND_PINS.values()])
    seeds = [seed for secret in stored["locked"] for seed in decode(bytes(secret), len(secret)) if seed]
    return Holdings(
        stored["device"] and format_did_key(bytes(stored["device"])),
        stored["words"] and _derive_key(stored["words"]),
        frozenset([*map(_derive_key, seeds), *(format_did_key(bytes(key)) for key in stored["unreadable"])]),
        stored["text"],
    )


def format_hidden_answer(who):
    return f"hidden answer {list(PINS).index(who)}"


def store_hidden_answer(page, who):
    """Store a person's answer where a ballot's page keeps a hidden one."""
    page.evaluate(_KEEP, [f"said ballot{list(PINS).index(who)}", {"words": format_hidden_answer(who)}])


def _derive_key(seed):
    return format_did_key(derive_public_key(bytes(seed)))
