"""Say in labelled rows what signing a deciding operation means."""

from collections.abc import Mapping, Sequence
from typing import Any, Final

from msgspec.structs import replace

from folkmoot.cli.actions.motions.charter_prices import fetch_effect_warnings
from folkmoot.cli.actions.operation_fields import FieldReader
from folkmoot.cli.terminal.consent import ShownEffect, Summary
from folkmoot.cli.terminal.effect_rows import format_title
from folkmoot.cli.terminal.field_values import format_field
from folkmoot.client.signer import MemberSigner
from folkmoot.engine.serialization.effect_code import format_effect_code
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.formats.parsing.ballot_question import describe_terms, get_rule
from folkmoot.formats.parsing.opened_ballots import classify_question, opens_election
from folkmoot.formats.parsing.post_marks import parse_post_mark
from folkmoot.views.messages.motions.effect_sentences import word_rows
from folkmoot.views.schemas import MotionAnswer, OperationAnswer
from folkmoot.views.schemas.news import EffectAsked, EffectWords
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import Assent, Move
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content

_ACTIONS: Final = {
    "ballot.open": "start a vote",
    "ballot.support": "ask for a vote on a proposal",
    "ballot.withdraw": "cancel a vote",
    "member.absent": "be listed as away",
    "proposal.withdraw": "withdraw a proposal",
}


def summarize_decision(signer: MemberSigner, kind: str, body: Body, contents: Sequence[Content]) -> Summary:
    """Return the rows for one operation. A kind without words of its own is shown with all its fields."""
    if isinstance(body, Move):
        return {"Agree to": fetch_effect_words(signer, body.effect.data())}
    if isinstance(body, Assent):
        return {"Agree to": _fetch_motion_words(signer, format_operation_id(body.motion))}
    if kind == "motion.withdraw":
        id = format_operation_id(body.data()["assent"])
        assent = signer.client.get(f"{signer.path}/operations/{id}", OperationAnswer)
        return {
            "Withdraw": "your agreement",
            "Proposal": _fetch_motion_words(signer, assent.fields.get("motion", id))._replace(notes=()),
        }
    fields = FieldReader(signer.client, signer.council.council, signer.roll).describe(body, contents)
    effect: Summary = {}
    if isinstance(body, OpenBallot):
        del fields["epoch"]
        fields = {"title": fields["title"], **fields.pop("question"), **fields}
        fields["rule"] = get_rule(body.question).title
        if opens_election(body):  # Its rule and its setting only encode the ticks.
            del fields["settings"]
            fields["rule"] = "; ".join(describe_terms(classify_question(body, is_weighted=False)))
            fields["options"] = fields["options"][:-1]
        if election := parse_post_mark(body, tuple(one.data for one in contents if not one.salt)):
            fields["post"] = election.post
        pins = fields.pop("pins", [])
        # The effect has its own row for the version that it adopts.
        effect_version = (body.effect or {}).get("version")
        if pins and list(body.pins) != [effect_version]:
            fields["version"] = "; ".join(pins)
        fields |= {"secret": "yes"} if body.secret else {}
        if body.effect:
            del fields["effect"]
            effect = {"Effect": fetch_effect_words(signer, body.effect)}
    rows = {name.capitalize(): format_field(name, value) for name, value in fields.items()}
    return {"Action": _ACTIONS.get(kind, kind), **rows, **effect}


def fetch_effect_words(signer: MemberSigner, effect: Mapping[str, Any]) -> ShownEffect:
    """Return the title and rows of an effect that no one has proposed yet."""
    if effect["kind"] == "resume":  # The node words only what a ballot can decide too.
        return word_locally("resume", code=format_effect_code(effect))
    answer = signer.client.post(f"{signer.path}/effect-words", EffectAsked(effect=encode(effect)), EffectWords)
    return build_shown_effect(signer, answer, effect)


def word_joining(parent: bytes, name: str) -> ShownEffect:
    """Return the title and rows for joining a parent, with the name from its invitation."""
    shown = word_locally("join", parent=name, code=format_effect_code({"kind": "join", "parent": parent}))
    label = f"Ask someone in {name} whether this is its code"
    return shown._replace(rows=[replace(row, label=label) for row in shown.rows])


def word_locally(kind: str, **values: object) -> ShownEffect:
    """Return the title of an effect that the node cannot word, and the rows for which `values` are enough."""
    return ShownEffect(format_title(kind, **values), [*word_rows(kind, values.get, TERMINAL_LANGUAGE)])


def build_shown_effect(
    signer: MemberSigner, answer: EffectWords | MotionAnswer, effect: Mapping[str, Any]
) -> ShownEffect:
    """Return an answer's wording, without the warnings that commands print anyway, since scripts get those too."""
    printed = answer.effect_notes if effect["kind"] in ("remove", "tellers") else fetch_effect_warnings(signer, effect)
    notes = [note for note in answer.effect_notes if note not in printed]
    return ShownEffect(answer.effect_title, answer.effect_rows, notes)


def _fetch_motion_words(signer: MemberSigner, id: str) -> ShownEffect:
    motion = signer.client.get(f"{signer.path}/motions/{id}", MotionAnswer)
    return build_shown_effect(signer, motion, motion.effect)
