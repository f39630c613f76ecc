"""Tests of messages in the reader's language: each kind of operation, each reason for no effect, and each refusal."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, get_args

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.formats.i18n.languages import (
    CATALOGUES,
    TERMINAL_LANGUAGE,
    Language,
    TranslatedLanguage,
    list_languages,
    load_language,
)
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.failure_reasons import REASONS, describe_failure
from folkmoot.views.messages.motions.effect_sentences import TABLE
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.operations import operation_texts, own_action_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.motions.decision_status import find_end_reason
from folkmoot.web import error_messages
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.operations.committees import Dissolve, Form, Overrule, Reform
from folkmoot_protocol.council.operations.kinds import (
    OPERATION_KINDS,
    Admit,
    Adopt,
    CharterChange,
    Effect,
    Elect,
    Erase,
    Office,
    Rekey,
    Remove,
    SetShares,
    TellerKeys,
    TellersChange,
)
from folkmoot_protocol.council.operations.reviews import Answer, Ask, Stay
from folkmoot_protocol.council.operations.seats import (
    Believe,
    ElectDelegates,
    HandUp,
    Instruct,
    Join,
    Mandated,
    Part,
    Recall,
    Resume,
    SeatChild,
    Suspend,
)
from scripts import texts
from tests.support.councils.small_councils import seed
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import make_delegate
from tests.unit.formats.i18n.test_languages import status_texts, untranslated_words, write_catalogue
from tests.unit.views.queries.test_seat_votes import run_node_with_logs

ROOT = Path(__file__).resolve().parents[4]

# Collecting all texts is slow, so the tests that need them share one worker.
pytestmark = [pytest.mark.xdist_group("texts"), pytest.mark.slow]
MADE_BY_COMPUTERS = {"council.epoch", "council.request", "seat.tell", "trace.bring"}
"""Kinds of operations that are signed by a teller, by a person who is not a member yet, or by nodes on their own."""
TIME = {"since": 0, "until": 60 * 86_400_000}


class SampleFederation:
    """The federation to which the council Mill belongs, with a text and a vote, as a source of all messages."""

    def __init__(self) -> None:
        self.sitting = FederationBallot()
        parent = self.sitting.parent
        self.ada = parent.founder
        self.text = parent.proposal(self.ada, "Ferry", "A ferry.")
        self.vote = self.sitting.ballot
        self.me = next(iter(parent.council.head.members))
        self.elsewhere = seed("elsewhere")

    def motions(self) -> list[Effect | Elect | ElectDelegates]:
        """Return one example of each kind of change that a motion can propose, and several where their texts differ."""
        seat, above, me, charter = (
            self.sitting.seat,
            self.sitting.child.council.id,
            self.me,
            self.sitting.parent.council.charter,
        )
        teller = self.sitting.parent.teller
        spokesperson = make_delegate(self.ada, self.sitting.parent.council.id, above)
        keys = TellerKeys(teller.key, teller.node, bytes(64), [])
        return [
            Admit(self.elsewhere), Remove(me), Rekey(me, self.ada.key, self.ada.device(), bytes(64), bytes(64), self.ada.key),
            CharterChange(charter.data(), charter.digest()), TellersChange("1", [keys], bytes(32)),
            Adopt(self.text, self.text, None), Adopt(self.text, self.text, None, "roads"), Erase(self.text, 1),
            *(Office(office, who) for office in ("treasurer", "Keys") for who in ([me], [])), Elect("Keys", [me]), Elect("treasurer", [me]),
            Form("Roads", "gravel", [me]), Reform("Roads", None, [me]), Reform("Roads", "gravel", None), Reform("Roads", "gravel", [me]),
            Dissolve("Roads"), Overrule(self.vote), Overrule(self.elsewhere),
            Instruct(self.sitting.parent.council.id, self.vote, YES, why="It is dear."), Instruct(self.elsewhere, self.vote, YES),
            Instruct(self.sitting.parent.council.id, self.vote, [], ["yes", "no"]),
            Instruct(self.sitting.parent.council.id, self.vote, [[1, 2, "yes"], [1, 2, "no"]]),
            Instruct(self.sitting.parent.council.id, self.vote, [[1, 1, "green"]]),
            SetShares([(me, 250)]), Ask(above, self.text, "Why?"), Stay(above, self.text, "Too loud."), Answer(self.text, bytes(32), "So."),
            Join(above), Part(above), SeatChild(seat), SeatChild(self.elsewhere), Suspend(seat, True), Suspend(seat, False),
            Resume(bytes(32)),
            Believe(seat, bytes(32)), Mandated(above, [spokesperson], **TIME), ElectDelegates(above, [None], **TIME),
            ElectDelegates(above, [None], 0, 2**60), Recall(above, self.ada.key), HandUp(above, "roads", True), HandUp(above, "roads", False),
        ]  # fmt: skip

    def effects(self) -> list[dict[str, Any]]:
        """Return one example of each kind of change that tellers sign, and several where their texts differ."""
        seat, above, me, version = self.sitting.seat, self.sitting.child.council.id, self.me, self.text
        waits, charter = {"referred": [seat]}, self.sitting.parent.council.charter.digest()
        parent = {"parent": above}
        node = {"node": self.sitting.parent.teller.node, "key": self.sitting.parent.teller.key}
        members = (
            "admit",
            "remove",
            "rekey",
            "leave",
            "absent",
            "return",
            "enrol-device",
            "revoke-device",
            "enrol-node",
            "revoke-node",
        )
        text = {"proposal": version, "version": version}
        question = {"parent": self.sitting.parent.council.id, "ballot": self.vote}
        return [
            *({"kind": kind, "membership": me, "person": self.ada.key} for kind in members),
            {"kind": "adopt", **text}, {"kind": "adopt", **text, **waits, "matter": "roads"}, {"kind": "in-force", **text},
            {"kind": "returned", **text}, {"kind": "returned", "version": charter}, {"kind": "charter", "charter": charter},
            {"kind": "charter", "charter": charter, **waits}, {"kind": "erase", "operation": version, "attachment": 1},
            {"kind": "shares", "shares": [[me, 250]]}, {"kind": "tellers", "tellers": [node]}, {"kind": "tellers", "tellers": [node, node], "by": "members"},
            *({"kind": "office", "office": office, "members": who} for office in ("treasurer", "Keys") for who in ([], [me], [me, seat])),
            {"kind": "instruct", **Instruct(self.sitting.parent.council.id, self.vote, YES).data()},
            {"kind": "instruct", **Instruct(self.sitting.parent.council.id, self.vote, [], ["yes", "no"]).data()},
            {"kind": "instruct", **Instruct(self.elsewhere, self.vote, YES).data()},
            {"kind": "lead", **question}, {"kind": "lead", **question, "choice": "yes", "assents": [bytes(32)] * 3},
            {"kind": "lead", **question, "choice": "yes", "record": bytes(32)},
            {"kind": "tally", **question}, {"kind": "tally", **question, "parts": [[3, [0]]], "of": 3, "counted": bytes(32)},
            {"kind": "decision", "ballot": self.vote}, {"kind": "decision", "ballot": self.vote, "committee": "Roads"},
            {"kind": "lapse", "ballot": self.vote, "why": "the council is full"}, {"kind": "lapse", "reason": version, "why": "too old"},
            {"kind": "form", "committee": "Roads", "remit": bytes(32), "members": [me]}, {"kind": "dissolve", "committee": "Roads"},
            {"kind": "reform", "committee": "Roads", "remit": bytes(32), "members": [me]},
            {"kind": "overrule", "committee": "Roads", "decided": self.vote},
            {"kind": "ask", "subject": version, "text": "Why?", **parent}, {"kind": "stay", "subject": version, "text": "Loud.", **parent},
            {"kind": "answer", "subject": version, "question": bytes(32), "text": "So."}, {"kind": "stayed", "subject": version},
            {"kind": "endorsed", **text}, {"kind": "referred", "subject": charter, "effect": Join(above).data()},
            {"kind": "resume", "after": bytes(32)},
            {"kind": "seat", "seat": seat}, {"kind": "suspend", "seat": seat, "suspended": True}, {"kind": "believe", "seat": seat},
            {"kind": "suspend", "seat": seat, "suspended": False}, {"kind": "carried", "seat": seat, "left": True, "number": 1, "child": above},
            {"kind": "carried", "seat": seat, "left": False, "number": 1, "child": above},
            {"kind": "join", **parent}, {"kind": "part", **parent}, {"kind": "recall", "person": self.ada.key, **parent},
            {"kind": "mandate", "delegates": [{"person": self.ada.key}, {"person": self.ada.key}], **TIME, **parent},
            {"kind": "hand-up", "matter": "roads", "handed": True, **parent}, {"kind": "hand-up", "matter": "roads", "handed": False, **parent},
            {"kind": "agenda", "held": True}, {"kind": "agenda", "held": False}, {"kind": "enrol-program", "membership": me},
        ]  # fmt: skip


@pytest.fixture(scope="module")
def scene() -> SampleFederation:
    return SampleFederation()


def iter_messages(scene: SampleFederation, service: CouncilService) -> Iterator[str]:
    """Yield every text in which this service tells people about an operation, a decision or a refusal."""
    council = service.councils[scene.sitting.parent.council.id]
    names = PeopleNames(service, council)
    yield from (describe_motion(service, council, names, effect) for effect in scene.motions())
    yield from (describe_effect(service, council, names, effect) for effect in scene.effects())
    yield from filter(
        None, (find_end_reason(council, names, 0, effect) for effect in scene.effects() if _may_end(effect))
    )
    yield from (
        describe_failure(reason, names.language) for reason in (*REASONS, "a reason that nobody has translated")
    )
    yield from (own_action_text(kind, names.language) for kind in OPERATION_KINDS)
    yield from (
        error_messages.describe_refusal(rule, names.language)
        for rule in (*error_messages.get_refusal_messages(), "ballot.score", "a rule that nobody breaks by hand")
    )


def _may_end(effect: dict[str, Any]) -> bool:
    return effect["kind"] not in ("adopt", "charter")  # these need an earlier decision in this council


def test_every_message_can_be_translated(scene: SampleFederation, tmp_path: Path) -> None:
    """The test language puts brackets around each text, so nothing may remain outside them."""
    other = TranslatedLanguage(write_catalogue(tmp_path))
    (home := tmp_path / "home").mkdir()
    with run_node_with_logs(home, scene.sitting) as service:
        messages = list(iter_messages(scene, VisitorView(service, other)))
    assert [text for text in messages if untranslated_words(text) or "«" not in text] == []


@pytest.mark.parametrize("code", list_languages()[1:])
def test_no_response_is_in_english(scene: SampleFederation, tmp_path: Path, code: str) -> None:
    with run_node_with_logs(tmp_path, scene.sitting) as service:
        english = [*iter_messages(scene, VisitorView(service, Language())), *status_texts(Language())]
        translated = [
            *iter_messages(scene, VisitorView(service, load_language(code))),
            *status_texts(load_language(code)),
        ]
    untranslated = texts.list_untranslated(CATALOGUES / f"{code}.po", texts.extract_texts())
    known = re.compile("|".join(re.sub(r"%\\\((\w+)\\\)s", ".*", re.escape(text)) for text in untranslated) or "(?!)")
    same = [text for text, plain in zip(translated, english, strict=True) if text == plain or "%(" in text]
    assert [text for text in same if not known.fullmatch(text)] == []


def test_terminal_english_has_no_typographic_quotes_or_direction_marks(scene: SampleFederation, tmp_path: Path) -> None:
    with run_node_with_logs(tmp_path, scene.sitting) as service:
        messages = list(iter_messages(scene, service))
    assert "adopt 'Ferry'" in messages
    assert [text for text in messages if set("“”’\u2068\u200e") & set(text)] == []
    assert TERMINAL_LANGUAGE.ngettext("“one”", "“many”", 2) == "'many'"


def test_every_kind_has_a_text(scene: SampleFederation) -> None:
    """If this fails for a new kind of operation or change, it needs a text for people."""
    assert {type(effect) for effect in scene.motions()} == {*get_args(Effect), Elect, ElectDelegates}
    source = "\n".join(path.read_text() for path in sorted(ROOT.glob("protocol/folkmoot_protocol/council/**/*.py")))
    made = set(re.findall(r'"kind": "([a-z-]+)"', source)) | set(re.findall(r'_named\(\s*"([a-z-]+)"', source))
    assert {effect["kind"] for effect in scene.effects()} >= made | TABLE["titles"].keys() - {
        "elect",
        "elect-delegates",
    }
    assert {kind for kind, one in operation_texts().items() if one.own_action} == {
        kind for kind in OPERATION_KINDS if not kind.startswith("teller.")
    } - MADE_BY_COMPUTERS


REASON_FUNCTIONS = (
    "find_committee_lapse_reason",
    "find_superseded_reason",
    "find_obsolete_reason",
    "_vain_above",
    "find_idle_endorsement_reason",
    "find_redundant_reason",
    "_find_void_reason",
    "_find_lapse_reason",
)
"""Functions that return the reason for which something has no effect."""


def iter_reasons() -> Iterator[str]:
    """Yield the start of each reason for having no effect that occurs in `protocol/` and the API queries."""
    yield from (getattr(lapse_reasons, name) for name in lapse_reasons.__all__)
    for path in sorted(
        [*ROOT.glob("protocol/folkmoot_protocol/council/**/*.py"), *ROOT.glob("node/folkmoot/views/queries/**/*.py")]
    ):
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Dict):
                pairs = zip(node.keys, node.values, strict=True)
                yield from (
                    text for key, value in pairs if getattr(key, "value", "") == "why" for text in _texts(value)
                )
            elif isinstance(node, ast.FunctionDef) and node.name in REASON_FUNCTIONS:
                for part in ast.walk(node):
                    if isinstance(part, ast.Return) and part.value is not None:
                        yield from _texts(part.value)


def _texts(value: ast.expr) -> Iterator[str]:
    match value:
        case ast.Constant(value=str(text)):
            yield text
        case ast.JoinedStr(values=[ast.Constant(value=str(text)), *_]):
            yield text.partition(":")[0]
        case ast.IfExp(body=body, orelse=other):
            yield from (*_texts(body), *_texts(other))


def test_every_reason_has_a_translated_text() -> None:
    found = set(iter_reasons())
    assert len(found) > 50
    assert found - set(REASONS) == set()
