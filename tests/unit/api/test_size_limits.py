"""Too much input gets one plain refusal that names the limit, from commands, the API, the pages and the library."""

import re
from collections.abc import Iterator
from random import Random
from typing import Annotated, Any

import msgspec
import pytest
from msgspec import inspect

from folkmoot import Person, Program, Refused
from folkmoot.cli.actions.dry_run_signing import _check_size
from folkmoot.client.deciding import refuse_malformed
from folkmoot.client.fields import sign_fields
from folkmoot.client.signer import build_body
from folkmoot.support.size_limits import Excess, find_excess
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS
from folkmoot_protocol.keys import OPERATION_DOMAIN, sign
from folkmoot_protocol.log.operation import MAX_CONTENTS, MAX_HEADER, MAX_INLINE, Content
from tests.support.councils.small_councils import World
from tests.support.nodes.homes import PASSPHRASE, RunningNode, run_in_thread
from tests.support.pages.page_client import open_pages

# These tests share one node, so they run on the same worker.
pytestmark = pytest.mark.xdist_group("size-limits")

PATTERN_TEXTS = ("2031-05-04", "2031-05", "18:00", "EUR", "talk.open", "a")
UNLIMITED = 20_000
"""The length for a type without a limit of its own. It does not fit into an operation."""


def draw(kind: inspect.Type, random: Random, *, is_full: bool) -> Any:
    """Return a valid value: the smallest of its type, or with `is_full` the largest."""
    if isinstance(kind, inspect.UnionType):
        types = [one for one in kind.types if not isinstance(one, inspect.NoneType)]
        return draw(random.choice(types), random, is_full=is_full)
    length = getattr(kind, "min_length", None) or 0
    if is_full:
        length = getattr(kind, "max_length", None) or UNLIMITED
    match kind:
        case inspect.StrType(pattern=str(pattern)):
            texts = [text for text in PATTERN_TEXTS if len(text) >= (kind.min_length or 0)]
            return next(text for text in texts if re.search(pattern, text))
        case inspect.StrType():
            return random.choice("aé会🌳") * length
        case inspect.BytesType():
            return random.randbytes(length)
        case inspect.IntType():
            return (kind.le if is_full else kind.ge) or 0
        case inspect.ListType():
            return [draw(kind.item_type, random, is_full=is_full)] * length
        case inspect.DictType():
            return dict.fromkeys(map(str, range(length)), 0)
        case inspect.TupleType():
            return [draw(one, random, is_full=is_full) for one in kind.item_types]
        case inspect.StructType():
            tag = {kind.tag_field: kind.tag} if kind.tag else {}
            return tag | {field.encode_name: draw(field.type, random, is_full=is_full) for field in kind.fields}
        case inspect.LiteralType():
            return random.choice(kind.values)
        case inspect.BoolType():
            return True
    assert isinstance(kind, inspect.AnyType), kind
    return "a" * length


def exceed(kind: inspect.Type, random: Random) -> Iterator[tuple[Any, int]]:
    """Yield for each limit on a length in a type a value that exceeds only this one, with the limit."""
    limit = getattr(kind, "max_length", None)
    match kind:
        case inspect.StrType(pattern=None) if limit:
            yield "a" * (limit + 1), limit
        case inspect.BytesType() if limit and limit != kind.min_length:
            yield bytes(limit + 1), limit
        case inspect.UnionType():
            for one in kind.types:
                yield from exceed(one, random)
        case inspect.ListType():
            if limit:
                yield [draw(kind.item_type, random, is_full=False)] * (limit + 1), limit
            for item, inner in exceed(kind.item_type, random):
                yield [item] * (kind.min_length or 1), inner
        case inspect.TupleType():
            for index, one in enumerate(kind.item_types):
                for item, inner in exceed(one, random):
                    value = draw(kind, random, is_full=False)
                    value[index] = item
                    yield value, inner
        case inspect.StructType():
            for field in kind.fields:
                for item, inner in exceed(field.type, random):
                    yield draw(kind, random, is_full=False) | {field.encode_name: item}, inner


def list_cases(seed: int) -> Iterator[tuple[str, dict[str, Any], int | None]]:
    """Yield `(kind, fields, limit)` for every kind: with the largest valid fields and no limit, and beyond a limit."""
    for kind, body in OPERATION_KINDS.items():
        if kind == "council.found":  # It cannot be signed in an existing council.
            continue
        random = Random(f"{seed} {kind}")  # A new kind does not change the cases of the others.
        types = {field.name: field.type for field in inspect.type_info(body).fields}
        yield kind, {name: draw(one, random, is_full=True) for name, one in types.items()}, None
        smallest = {name: draw(one, random, is_full=False) for name, one in types.items()}
        beyond = [(name, *case) for name, one in types.items() for case in exceed(one, random)]
        if beyond:
            name, value, limit = random.choice(beyond)
            yield kind, smallest | {name: value}, limit


def attach(kind: str, fields: dict[str, Any]) -> dict[str, Any]:
    """Return the fields with contents in place of their indexes."""
    contents = CONTENT_FIELDS[OPERATION_KINDS[kind]].keys() & fields.keys()
    return fields | {name: [b"a"] * len(fields[name]) if isinstance(fields[name], list) else b"a" for name in contents}


def try_to_sign(program: Program, kind: str, fields: dict[str, Any]) -> tuple[str, str]:
    """Sign as commands do, without checking the fields. Return the refusal's rule and message, or empty texts."""
    try:
        program._signer.sign(kind, **fields)
    except Refused as refused:
        return refused.rule, refused.message
    return "", ""


def assert_plain(message: str, *limits: int) -> None:
    match = re.search(r"The limit is ([\d,]+)( Ki?B)?", message)
    assert match is not None, message
    assert int(match[1].replace(",", "")) * (1024 if match[2] else 1) in limits, message
    assert not re.search(r"\$\.|Expected|the data", message)


@pytest.fixture(scope="module")
def here(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RunningNode]:
    with run_in_thread(tmp_path_factory.mktemp("sizes") / "home") as node:
        node.home.person("ana")
        yield node


@pytest.fixture(scope="module")
def ana(here: RunningNode) -> Program:
    person = Person("ana", passphrase=PASSPHRASE, home=here.home.config.home)
    return person.at(person.found("Mill", size={"min": 1, "reason": "few"}))


def test_no_size_of_any_kind_is_a_fault_for_commands_or_programs(ana: Program) -> None:
    too_large = set()
    for kind, fields, limit in list_cases(seed=1):
        values = attach(kind, fields)
        rule, message = try_to_sign(ana, kind, values)
        assert rule != "fault", kind
        if rule == "size" or (limit is not None and rule != "attachments"):
            assert_plain(message, MAX_HEADER, limit or 0)
            too_large.add((kind, limit))
        if limit is not None:
            with pytest.raises(Refused, match=rf"The limit is ({limit}|64)\b"), refuse_malformed():
                sign_fields(ana._signer, kind, values)
    assert {("ballot.open", None), ("order.open", None), ("rota.say", 60)} <= too_large


@pytest.mark.trio
async def test_no_size_of_any_kind_is_a_fault_for_the_pages(tmp_path) -> None:
    world = World()
    author = world.founder
    async with open_pages(tmp_path, world) as pages:
        for kind, fields, limit in list_cases(seed=2):
            # Browsers sign without checking the size, unlike `Draft`.
            place = [world.council.id, author.device(), 1, [world.council.id], world.clock]
            header = encode([1, *place, kind, build_body(kind, fields)[0].data(), []])
            envelope = encode([header, sign(author.device_seed(), OPERATION_DOMAIN, header), []])
            status, reply = await pages.press(author, "//operations", envelope)
            assert status < 500, kind
            if len(header) > MAX_HEADER:
                assert_plain(reply["message"], 216 << 10 if status == 413 else MAX_HEADER)
            elif limit is not None and kind != "council.request":  # Without an invitation, it is refused earlier.
                assert_plain(reply["message"], limit)
                assert reply.get("state") != "accepted"


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (
            [f"{number}: {'a new bench by the pond, ' * 7}" for number in range(100)],
            "The vote with its options is too large. The limit is 16 KiB. Shorten it, or split it up.",
        ),
        (
            [f"Project {number}" for number in range(101)],
            "The field `question.options` has too many entries. The limit is 100 entries. Leave some out.",
        ),
        (
            ["A bench", "x" * 201],
            "The field `question.options[1]` is too long. The limit is 200 characters. Shorten it.",
        ),
    ],
    ids=["together", "many", "long"],
)
def test_options_beyond_a_limit(here: RunningNode, ana: Program, options: list[str], message: str) -> None:
    with pytest.raises(Refused) as refusal:
        ana.open_ballot("Which?", lasts="2d", options=options)
    assert refusal.value.message == message
    done = here.home.moot(
        "ballot", "open", "Which?", "--in", "2d", *(f"--option={option}" for option in options), passphrase=PASSPHRASE
    )
    assert message in done.err


def test_a_request_is_told_the_limit_of_its_own_route(ana: Program) -> None:
    for path, limit in (("/v1/operations", "216 KiB"), (f"{ana._signer.path}/book/bank", "4 MiB")):
        with pytest.raises(Refused, match=rf"^This is too large\. The limit is {limit}\."):
            ana.client.send(path, bytes(5 << 20), object)
    asked = {"membership": ana._signer.me.membership, "seats": 501}
    with pytest.raises(Refused, match=r"^The field `seats` is too high\. The limit is 500\."):
        ana.client.post(f"{ana._signer.path}/ballots/draft", asked, object)


def test_too_many_references_are_refused(ana: Program) -> None:
    needs = [ana.sign("org.example.note", number=number) for number in range(65)]
    with pytest.raises(Refused, match="The limit is 64 entries"):
        ana.sign("org.example.index", notes=needs)


@pytest.mark.parametrize("depth", [15, 5000])
def test_deeply_nested_fields_are_refused(ana: Program, depth: int) -> None:
    choice: list[Any] = []
    for _ in range(depth - 1):
        choice = [choice]
    for kind in ("ballot.cast", "org.example.note"):
        with pytest.raises(Refused, match=r"^The data is nested deeper than 16 levels\.$"):
            ana.sign(kind, ballot=ana.council, revision=0, choice=choice)


def test_a_request_to_join_is_told_the_limit_of_its_letter(here: RunningNode, ana: Program) -> None:
    here.home.person("ben")
    ben = Person("ben", passphrase=PASSPHRASE, home=here.home.config.home)
    ticket = ana.invite()
    room = MAX_INLINE - len(ben.name)
    for length in (room + 1, 300_000, 2 << 20):
        with pytest.raises(Refused, match=r"^The name with the letter is too large\. The limit is 64 KiB\."):
            ben.join(ticket, letter="a" * length)
    assert ben.join(ticket, letter="a" * room)


def test_a_founding_is_refused_like_other_operations(here: RunningNode, ana: Program) -> None:
    person = Person("ana", passphrase=PASSPHRASE, home=here.home.config.home)
    with pytest.raises(Refused, match=r"^The field `name` is too long\. The limit is 80 characters\."):
        person.found("M" * 81)


@pytest.mark.trio
async def test_too_much_json_on_a_page_is_the_senders_error(tmp_path) -> None:
    world = World()
    async with open_pages(tmp_path, world) as pages:
        status, reply = await pages.press(world.founder, "/preview", b'{"x":' + b"[" * 30_000 + b"]" * 30_000 + b"}")
        assert (status, reply["message"]) == (400, "The data is nested too deeply. The limit is 16 levels.")
        status, reply = await pages.press(world.founder, "/draft", {"needs": ["a" * 70_000]})
        assert (status, reply["rule"]) == (413, "size")
        assert "The limit is 64 KB." in reply["message"]
        status, reply = await pages.press(world.founder, "/agree/a", {"matter": "a" * 81})
        assert (status, reply["message"]) == (400, "One of the texts is too long. The limit is 80 characters.")


@pytest.mark.trio
@pytest.mark.parametrize(
    ("sizes", "limit"),
    [([1] * (MAX_CONTENTS + 1), MAX_CONTENTS), ([MAX_INLINE + 1], MAX_INLINE)],
    ids=["many", "large"],
)
async def test_too_many_or_too_large_attachments_on_a_page(tmp_path, sizes: list[int], limit: int) -> None:
    world = World()
    author = world.founder
    contents = [Content(bytes(16), bytes(size)) for size in sizes]
    references = [[0, content.reference().hash, len(content.data)] for content in contents]
    place = [world.council.id, author.device(), 1, [world.council.id], world.clock]
    header = encode([1, *place, "org.example.note", {}, references])
    signature = sign(author.device_seed(), OPERATION_DOMAIN, header)
    envelope = encode([header, signature, [[content.salt, content.data] for content in contents]])
    async with open_pages(tmp_path, world) as pages:
        status, reply = await pages.press(author, "//operations", envelope)
    assert status == 400
    assert_plain(reply["message"], limit)


@pytest.mark.parametrize(
    ("size", "words"), [(80, "80 bytes"), (4095, "3 KiB"), ((16 << 20) + 64, "16 MiB"), (3 << 19, "1536 KiB")]
)
def test_a_limit_is_never_rounded_up(size: int, words: str) -> None:
    assert f"The limit is {words}." in Excess(size, "bytes").describe()


@pytest.mark.parametrize(
    ("limit", "excess"), [(1e9, Excess(10**9, "value", "The field `seconds`")), (10.05, None), (1e20, None)]
)
def test_the_limit_of_a_float_is_named_if_it_is_written_as_a_whole_number(limit: float, excess: Excess | None) -> None:
    request = msgspec.defstruct("Request", [("seconds", Annotated[float, msgspec.Meta(le=limit)])])
    with pytest.raises(msgspec.ValidationError) as error:
        msgspec.convert({"seconds": 1e30}, request)
    assert find_excess(str(error.value)) == excess


def test_a_dry_run_refuses_what_is_too_large(here: RunningNode, ana: Program) -> None:
    articles = [f"--article={number} {'茶' * 70}=4" for number in range(100)]
    words = ("--as", "ana", "order", "open", "Tea", "--in", "2d", *articles)
    for done in (here.home.moot(*words, passphrase=PASSPHRASE), here.home.moot(*words, "--dry-run")):
        assert done.code == 1
        assert_plain(done.err, MAX_HEADER)


def test_a_dry_run_refuses_a_field_beyond_its_limit() -> None:
    fields = next(fields for kind, fields, limit in list_cases(seed=1) if (kind, limit) == ("rota.say", 60))
    body, attached, _ = build_body("rota.say", attach("rota.say", fields))
    with pytest.raises(Refused, match="The limit is 60"):
        _check_size("rota.say", body, attached.contents, time=1, is_founding=False)
