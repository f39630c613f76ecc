"""A server that serves the genuine scripts, but falsifies one field of a page or of a reply at a time.

It stands between a phone and a real node. It knows nothing about the phone's checks: it records an honest press, and
derives its lies from the fields that it saw. It keeps what the phone signs, so the council stays the same throughout.
"""

import json
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial
from html import escape, unescape
from http.client import HTTPConnection
from typing import Any

import cbor2
from playwright.sync_api import Page, Route

from protocol.ids import format_operation_id

_PRESS = """async ([label, answers, near]) => {
  await Promise.allSettled([import(`${STATIC}/page.js`)]);
  const find = (root, selector, text) => [...root.querySelectorAll(selector)].filter((one) => one.textContent.trim() === text);
  const distance = (one) => (one.textContent.includes(near) ? 0 : 1 + distance(one.parentElement));
  const [button] = find(document, "main button", label).sort((a, b) => distance(a) - distance(b));
  if (!button) return [];
  const { form } = button, elements = [...form.querySelectorAll("*")];
  for (let box = form; box; box = box.parentElement) elements.push(box);
  for (const box of elements) if (box.matches("details") && box.contains(form)) box.open = true;
  const fields = elements.flatMap((one) => [...one.attributes].map(({ name, value }) => [one.localName, name, value]));
  for (const answer of answers.length ? form.querySelectorAll("label") : []) {  // the phone restores earlier ticks
    if (Boolean(answer.control?.checked) !== answers.includes(answer.textContent.trim())) answer.click();
  }
  await new Promise((resolve) => {
    const endIfIdle = () => form.hasAttribute("aria-busy") || resolve();
    navigation.addEventListener("navigate", (event) => resolve(event.preventDefault()));
    new MutationObserver(endIfIdle).observe(form, { attributes: true });
    button.click();
    endIfIdle();
  });
  return fields;
}"""
"""Chooses answers and presses a button by their labels. Returns the attributes of its form, within it and around it."""
_ATTRIBUTE = re.compile(r""" ([\w-]+)=(?:"([^"]*)"|'([^']*)')""")
_ID = re.compile(r"bafyrei[a-z2-7]{52}|\b[0-9a-f]{64}\b")
_OTHER_WORDS = {"yes": "no", "no": "yes", "abstain": "no", "agree": "disagree", "disagree": "agree", "refuse": "agree"}


@dataclass(frozen=True)
class Press:
    """What a member does on the page at `address`. `near` is a text on the card, if several have such a button."""

    address: str
    label: str
    answers: Sequence[str] = ()
    near: str = ""


@dataclass(frozen=True)
class Signed:
    """An operation that the phone has signed."""

    council: bytes
    time: int
    kind: str
    body: dict[str, Any]


def _keep(value: Any) -> Any:
    return value


@dataclass(frozen=True)
class Lie:
    """Changes to the page's HTML, to all binary replies, and to the request for one `address` and its JSON reply."""

    name: str
    page: Callable[[str], str] = _keep
    records: Callable[[bytes], bytes] = _keep
    address: str = ""
    request: Callable[[str], str] = _keep
    reply: Callable[[Any], Any] = _keep


TRUTH = Lie("the truth")


@dataclass
class CheatingServer:
    """Answers the requests of one phone.

    decoys: the id of what is shown -> the id of something of the same kind that the server wants signed.
    traps: further ids to put wherever there is room for one.
    disguises: a decoy's signed text -> the text of the same length that is shown.
    """

    phone: Page
    decoys: Mapping[bytes, bytes]
    traps: Sequence[bytes] = ()
    disguises: Mapping[str, str] = field(default_factory=dict)
    _lie: Lie = TRUTH
    _signed: list[Signed] = field(default_factory=list)
    _replies: dict[str, Any] = field(default_factory=dict)
    _fields: list[list[str]] = field(default_factory=list)

    def __post_init__(self) -> None:
        self._cookies = "; ".join(f"{one['name']}={one['value']}" for one in self.phone.context.cookies())
        self.phone.goto("about:blank")
        self.phone.route(re.compile(r"^(?!.*/(static/|events)).*"), self._answer)

    def collect(self, press: Press, lie: Lie = TRUTH) -> list[Signed]:
        """Open the page under a lie, press, and return what the phone has signed."""
        self._lie, self._signed, self._replies = lie, [], {}
        self.phone.goto(press.address)
        self._fields = self.phone.evaluate(_PRESS, [press.label, list(press.answers), press.near])
        return self._signed

    def list_lies(self) -> list[Lie]:
        """Return the lies about everything that the last press has used."""
        lies = [
            Lie("all ids of the page", page=self._swap_ids),
            Lie("all ids of the page, with forged records", page=self._swap_ids, records=self._disguise),
        ]
        for tag, name, value in dict.fromkeys(map(tuple, self._fields)):
            is_sentence = tag == "body" and not re.fullmatch(r"[\w/-]*\d[\w/-]*", value)
            if value and not is_sentence and (name.startswith("data-") or name in ("value", "name", "lang")):
                for false in self._falsify(value):
                    lies.append(Lie(f"{name}={value} as {false}", page=partial(_swap_attribute, name, value, false)))
        for address, reply in self._replies.items():
            lies.append(Lie(f"{address} about the decoy", address=address, request=self._swap_ids))
            for path, value in _walk(reply):
                for false in self._falsify(value):
                    lies.append(Lie(f"{address} {path} as {false}", address=address, reply=partial(_set, path, false)))
        return lies

    def _falsify(self, value: Any) -> list[Any]:
        """Return false values for a field."""
        traps = [format_operation_id(trap) for trap in self.traps]
        if isinstance(value, bool):
            return [not value]
        if isinstance(value, int):
            return [value - 600_000, value + 10**9] if value > 10**12 else [abs(value - 1), 1_000_000]
        if isinstance(value, list):
            return [[*value, trap] for trap in traps] + ([[]] if value else [])
        if not isinstance(value, str):
            return [next(iter(self.decoys.values())).hex()] if value is None else [None]
        if _ID.search(value):
            false = [self._swap_ids(value), *(_ID.sub(partial(_spell_like, trap), value) for trap in self.traps[:1])]
            return [one for one in false if one != value]
        return [str(abs(int(value) - 1)) if value.isdigit() else _OTHER_WORDS.get(value, "de")]

    def _swap_ids(self, text: str) -> str:
        pairs = [*self.decoys.items(), *((decoy, true) for true, decoy in self.decoys.items())]
        swaps = {spell(one): spell(other) for one, other in pairs for spell in (bytes.hex, format_operation_id)}
        return _ID.sub(lambda match: swaps.get(match[0], match[0]), text)

    def _disguise(self, data: bytes) -> bytes:
        for signed, shown in self.disguises.items():
            data = data.replace(signed.encode(), shown.encode())
        return data

    def _answer(self, route: Route) -> None:
        request, lie = route.request, self._lie
        if request.url.endswith("/operations"):
            self._signed += _read_operations(request.post_data_buffer)
            return route.fulfill(status=400, json={"message": "The server has kept this."})
        is_target = request.url == lie.address
        address, data = request.url, request.post_data_buffer
        if is_target:
            address, data = lie.request(address), data and lie.request(data.decode("latin-1")).encode("latin-1")
        # `route.fetch` would let the test go on, and close the phone, while a request is under way.
        _, _, host, path = address.split("/", 3)
        with closing(HTTPConnection(host)) as connection:
            headers = {**request.headers, "cookie": self._cookies, "origin": f"http://{host}"}
            connection.request(request.method, f"/{path}", data, headers)
            response = connection.getresponse()
            content_type, body = response.headers.get("content-type", ""), response.read()
        if "html" in content_type:
            body = lie.page(body.decode())
        elif "json" in content_type and response.status == 200:
            self._replies[request.url] = json.loads(body)
            body = json.dumps(lie.reply(json.loads(body))) if is_target else body
        else:
            self._replies.setdefault(request.url, {})
            body = lie.records(body)
        del response.headers["content-length"]
        return route.fulfill(status=response.status, headers=dict(response.headers), body=body)


def _spell_like(id: bytes, match: re.Match[str]) -> str:
    return id.hex() if len(match[0]) == 64 else format_operation_id(id)


def _swap_attribute(name: str, one: str, other: str, html: str) -> str:
    swaps = {(name, one): other, (name, other): one}

    def swap(match: re.Match[str]) -> str:
        value = swaps.get((match[1], unescape(match[2] or match[3] or "")))
        return match[0] if value is None else f' {name}="{escape(value)}"'

    return _ATTRIBUTE.sub(swap, html)


def _walk(value: Any, path: tuple[Any, ...] = ()) -> Iterator[tuple[tuple[Any, ...], Any]]:
    """Yield the path and the value of each field, and of the first item of each list."""
    children = value.items() if isinstance(value, dict) else enumerate(value[:1]) if isinstance(value, list) else ()
    for key, child in children:
        yield (*path, key), child
        yield from _walk(child, (*path, key))


def _set(path: tuple[Any, ...], value: Any, reply: Any) -> Any:
    if path in dict(_walk(reply)):
        dict([((), reply), *_walk(reply)])[path[:-1]][path[-1]] = value
    return reply


def _read_operations(data: bytes) -> list[Signed]:
    """Decode one envelope or a batch of them, without the product's parser."""
    items = cbor2.loads(data)
    envelopes = [items] if isinstance(items[-1], list) else map(cbor2.loads, items)
    headers = [cbor2.loads(envelope[0]) for envelope in envelopes]
    return [Signed(header[1], header[5], header[6], _drop_defaults(header[7])) for header in headers]


def _drop_defaults(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    return {name: _drop_defaults(item) for name, item in value.items() if item not in (None, "")}
