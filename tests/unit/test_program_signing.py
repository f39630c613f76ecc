"""Tests: programs can sign what the API gave them and vote under every rule, and mistakes stay out of the log."""

import re
import sys
import time
from random import Random
from unittest import mock

import msgspec
import pytest
from msgspec import inspect

from folkmoot import Program, Refused
from folkmoot.cli.commands.subcommands._ballot_cast import _wait_for_vote_state
from folkmoot.client.fields import read_body
from folkmoot.formats.parsing.ballot_question import parse_question
from folkmoot.formats.parsing.choice import parse_choice, read_choice
from folkmoot.testing import hall_at
from folkmoot.views.schemas.votes import CastAsked, CastDraft
from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS, Effect
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id

pytestmark = pytest.mark.slow
TEXTS = ("beef", "ab" * 32, format_operation_id(bytes(32)), "a", "2031-05-04", "2031-05", "18:00", "EUR", "talk.open")
"""Values for text fields. Some look like bytes, and have to stay text."""


def draw(kind, random):
    """Return a random value of a type twice: as it is signed, and as the API may write it."""
    match kind:
        case inspect.BytesType():
            value = random.randbytes(kind.min_length or random.choice((0, 5, 32)))
            forms = (format_operation_id, format_did_key, format_node_key) * (len(value) == 32)
            return value, random.choice((bytes, bytes.hex, *forms))(value)
        case inspect.UnionType():
            return draw(random.choice(kind.types), random)
        case inspect.ListType() | inspect.TupleType():
            types = getattr(kind, "item_types", None) or [kind.item_type] * (kind.min_length or 1)
            return tuple(map(list, zip(*(draw(one, random) for one in types), strict=True)))
        case inspect.StructType():
            pairs = {field.encode_name: draw(field.type, random) for field in kind.fields}
            pairs |= {kind.tag_field: (kind.tag, kind.tag)} if kind.tag else {}
            return tuple({name: pair[side] for name, pair in pairs.items()} for side in (0, 1))
        case inspect.StrType():
            sizes = range(kind.min_length or 0, (kind.max_length or 99) + 1)
            values = [text for text in TEXTS if len(text) in sizes and re.search(kind.pattern or "", text)]
        case inspect.IntType():
            values = [kind.ge or 0]
        case inspect.LiteralType():
            values = kind.values
        case _:
            values = {inspect.BoolType: [True], inspect.NoneType: [None], inspect.DictType: [{}]}.get(type(kind), TEXTS)
    assert values, kind
    return (random.choice(values),) * 2


def test_the_fields_of_every_kind_are_read_as_the_api_writes_them():
    random, effect = Random(7), inspect.type_info(Effect)
    for kind, body in OPERATION_KINDS.items():
        types = {one.name: effect if one.name == "effect" else one.type for one in inspect.type_info(body).fields}
        for _ in range(150 if kind == "motion.move" else 5):
            pairs = {name: draw(one, random) for name, one in types.items()}
            signed, given = ({name: pair[side] for name, pair in pairs.items()} for side in (0, 1))
            assert read_body(kind, given)[0].data() == body(**signed).data(), kind
        for name in sorted(types.keys() - CONTENT_FIELDS[body].keys()):
            with pytest.raises(Malformed, match=f"do not fit {kind}"):
                read_body(kind, given | {name: 0.5})


NATURAL = {
    "QuestionElection": [],
    "ApprovalElection": [(["Elm, old", "Oak"], "#3, #1"), ("Elm, old", "#3"), ([], "none")],
    "RankedElection": [(["Elm, old", "Oak"], "#3 > #1"), ((["Ash"], "Oak"), "#2 > #1")],
    "ScoreElection": [({"Elm, old": 2, "Oak": 0}, "#3=2, #1=0")],
    "BudgetElection": [(["Elm, old", "Oak"], "#3, #1"), ({"Ash": 1}, "#2")],
}


@pytest.mark.parametrize("name", sorted(COUNTING_RULES.keys() - {"sortition/1"}))
def test_every_counting_rule_takes_natural_values(name):
    rule = COUNTING_RULES[name]
    takes = rule.takes.__name__
    settings = {"BudgetElection": ["budget=9", "costs=1,2,3"], "ScoreElection": ["best=5"]}.get(takes, [])
    settings += ["threshold=at_least:2/3"] * ("qualified" in name)
    question = parse_question(name, [] if rule.answers else ["Oak", "Ash", "Elm, old"], 1, settings, 5)
    for value, typed in NATURAL[takes] or [(answer.upper(), answer) for answer in rule.answers]:
        signed = parse_choice(question, typed)
        assert read_choice(question, value) == read_choice(question, signed) == signed
    for wrong in None, True, 3, ["Fir"], ["Oak", "Oak"], ["Oak", 1], [object()], {"Oak": 0.5}, {"Oak": 1, "oak": 1}:
        with pytest.raises(Refused):
            read_choice(question, wrong)


@pytest.fixture(scope="module")
def bot(tmp_path_factory, real_time_moot):
    folder = tmp_path_factory.mktemp("mill")
    with mock.patch.object(sys, "executable", real_time_moot.python), hall_at(folder / "hall", "ana", "ben") as hall:
        hall.by("ana", "device", "program", "Bot", "--may", "everything", "--key", str(folder / "key"), "--wait")
        yield Program(folder / "key", hall.home)


def open_ballot(bot, **fields):
    question = msgspec.to_builtins(parse_question("approval", ["Red", "Green"], 1, (), 2))
    terms = {"epoch": bot.get("")["epoch_digest"], "question": question, "deadline": int(time.time() + 3600) * 1000}
    return bot.sign("ballot.open", title="Which colour?", **terms, **fields)


@pytest.mark.long
def test_a_program_moves_an_adoption_with_ids_as_text(bot):
    proposal = bot.propose("A bench", "Of larch.")
    bot.comment(proposal, "The motion has to name the proposal, although this comment is newer.")
    motion = bot.sign("motion.move", effect={"kind": "adopt", "proposal": proposal, "version": proposal})
    answer = bot.get(f"/motions/{motion}")
    assert answer["state"] == "open"
    assert proposal in bot.get(f"/operations/{bot.sign('motion.move', effect=answer['effect'])}")["deps"]
    with pytest.raises(TimeoutError, match="1 of the 2 needed agree"):
        bot.wait_for(motion, timeout="0s")


@pytest.mark.long
def test_a_program_opens_a_ballot_with_the_digest_that_the_api_gave_it_and_votes(bot):
    ballot = open_ballot(bot)
    first, second = bot.vote(ballot, "Green"), bot.vote(ballot, ["Green", "Red"], reason="Both are fine.")
    bot.wait_for(second, bot.vote(open_ballot(bot, hidden=True), ["Red"]))
    assert bot.get(f"/operations/{second}/progress")["fate"] == "confirmed"
    fields = bot.get(f"/operations/{second}")["fields"]
    assert (fields["choice"], fields["reason"]) == ([0, 1], "Both are fine.")
    with pytest.raises(Refused, match="has replaced"):
        bot.wait_for(first)
    with pytest.raises(Refused, match="has replaced"):  # `moot ballot cast --wait` gets the same answer.
        _wait_for_vote_state(bot._signer, f"/v1/councils/{bot.council}/ballots/{ballot}", first, 1, 0)
    asked = CastAsked(bot.me.membership, answer=["Green"])
    assert bot.client.post(f"/v1/councils/{bot.council}/ballots/{ballot}/draft", asked, CastDraft).choice == [1]


@pytest.mark.long
def test_mistakes_are_not_recorded(bot):
    hidden = open_ballot(bot, hidden=True)
    cursor = bot.get("/operations", cursor="start")[-1]["cursor"]
    for words, call in {
        "effect.request: 'Gil' is not an id": lambda: bot.sign(
            "motion.move", effect={"kind": "admit", "request": "Gil"}
        ),
        "missing required field `request`": lambda: bot.sign("motion.move", effect={"kind": "admit"}),
        "would have no effect": lambda: bot.sign("motion.assent", motion=hidden),
        "cannot have a reason": lambda: bot.vote(hidden, "Red", reason="I like red."),
        "has no scores": lambda: bot.vote(hidden, {"Red": 3}),
    }.items():
        with pytest.raises(Refused, match=words):
            call()
    assert not [one for one in bot.get("/operations", cursor=cursor) if not one["kind"].startswith("teller.")]
