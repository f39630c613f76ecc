"""Tests of building operations from the names and values of their fields, as `moot` commands do."""

import ast

import pytest
from msgspec.structs import fields

from folkmoot.client.signer import AttachmentList, _build_vote, build_body
from folkmoot.views.schemas.votes import CastDraft, SealingAnswer
from folkmoot_protocol.council.operations.annotations import SayInApp
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, Amend, ReplacementOffer
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.log.operation import ATTACHMENT, PART
from folkmoot_protocol.secret_ballots.elliptic_curve_group import multiply_base
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, open_box, unpack_boxes
from tests.support.councils.small_councils import Teller
from tests.support.files.source_files import find_files, parse_file, relative_path

FIRST, SECOND = bytes(32), bytes(range(32))


def test_ids_and_attachments_are_given_as_text() -> None:
    proposal, version = format_operation_id(FIRST), format_operation_id(SECOND)
    fields = {"proposal": proposal, "replaces": version, "text": "Soup", "title": " ", "note": None, "files": [b"%PDF"]}
    body, attached, needs = build_body("proposal.amend", fields)
    assert body == Amend(FIRST, SECOND, text=0, files=[1])
    assert [(one.data, one.reference().sort) for one in attached.contents] == [
        (b"Soup", ATTACHMENT),
        (b"%PDF", ATTACHMENT),
    ]
    assert needs == [proposal, version]


def test_text_that_looks_like_an_id_stays_text() -> None:
    app = format_operation_id(FIRST)
    body, _, needs = build_body("app.say", {"on": app, "version": SECOND, "word": app, "title": "", "own": {"a": app}})
    assert body == SayInApp(FIRST, SECOND, word=app, title=0, own={"a": app})
    assert needs == [app]


def test_a_record_is_attached_as_a_part() -> None:
    body, attached, _ = build_body("replacement.offer", {"record": b"a record"})
    assert body == ReplacementOffer(0)
    assert [one.reference().sort for one in attached.contents] == [PART]


def test_a_vote_is_open_hidden_or_secret_as_its_draft_says() -> None:
    hall = Teller("hall")
    attached = AttachmentList.empty()

    def vote(**changes):
        plain = {"revision": 0, "replaces": None, "needs": [], "hidden": False, "tellers": [format_did_key(hall.key)]}
        return _build_vote(CastDraft(**plain | changes), FIRST, "yes", attached, None)

    changed = vote(revision=1, replaces=format_operation_id(SECOND))
    assert (changed.choice, changed.replaces) == ("yes", SECOND)

    hidden = vote(hidden=True)
    salt, choice = open_box(hall.seed, unpack_boxes(attached.contents[hidden.boxes].data)[hall.key])
    assert (hidden.choice, choice, hidden.commitment) == (None, "yes", compute_commitment(salt, "yes"))

    keys = [multiply_base(5).hex()]
    secret = vote(secret=SealingAnswer(keys=keys, context="00", sort="question", answers=["yes", "no"], options=0))
    assert (secret.choice, secret.boxes, secret.sealed) == (None, None, 1)


@pytest.mark.slow
def test_commands_sign_fields_that_exist() -> None:
    """Commands give the names of an operation's fields as text, which type checkers do not check."""
    wrong = []
    calls = [
        (relative_path(path), node)
        for path in find_files("node/**/*.py")
        if ".sign(" in path.read_text()
        for node in ast.walk(parse_file(path))
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "sign"
    ]
    for filename, call in calls:
        kind = call.args[0].value if call.args and isinstance(call.args[0], ast.Constant) else None
        given = {keyword.arg for keyword in call.keywords} - {"needs", "once"}
        if isinstance(kind, str) and None not in given:
            known = {field.name: field.required for field in fields(OPERATION_KINDS[kind])}
            if given - known.keys() or {name for name, required in known.items() if required} - given:
                wrong.append(f"{filename}:{call.lineno}: {kind} has the fields {', '.join(known)}")
    assert not wrong, "\n".join(wrong)
