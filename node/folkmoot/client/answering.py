"""Check a program's answer to a question, and sign the answers for which `Program` has no other method."""

from folkmoot.client.answer_votes import build_tier_instructions, fetch_tier_votes, vote_for_answer
from folkmoot.client.motions import check_unattended, plan_assent, plan_motion, sign_plans, support
from folkmoot.client.signer import MemberSigner
from folkmoot.client.terms import check_terms, fetch_effect_terms
from folkmoot.errors import Refused
from folkmoot.formats.parsing.choice import normalize_choice, read_choice
from folkmoot.formats.parsing.pledges import restore_question
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.schemas.questions import Question
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import parse_operation_id


def check_answer(signer: MemberSigner, question: object, choice: object) -> None:
    """Raise `Refused` unless `question` was put to the signer, and for anything but a yes where only that counts."""
    if not isinstance(question, Question):
        raise Refused(
            "question",
            "Pass a question from questions(). An id or a title does not say what was read. To load a stored one: msgspec.json.decode(data, type=Question)",
        )
    if (question.council, question.membership) != (signer.council.council, signer.me.membership):
        raise Refused(
            "question-role",
            "This was asked in another council, or of another member or delegate. Answer it with the program that listed it.",
        )
    if question.kind == "agreement" and choice != "yes":
        raise Refused(
            "choice",
            'Nothing was signed: only those who agree to this are counted, so the only answer is "yes". To say why you do not agree, call comment().',
        )


def sign_answer(
    signer: MemberSigner, question: Question, choice: object, reason: str | None, attached: str | None
) -> str:
    """Sign the answer to a question with the method `assent`, `move` or a `tier` one. Return an id for `wait_for`."""
    if question.method == "assent":
        plan = plan_assent(signer, question.id, holds=question.holds, matter=question.matter)
    elif question.effect is not None:
        change = CharterChange(question.effect["charter"], bytes.fromhex(question.effect["replaces"]))
        plan = plan_motion(signer, change)
    else:
        return _answer_through_tier(signer, question, choice, reason, attached)
    return support(signer, [plan], reason, attached)[0]


def _answer_through_tier(
    signer: MemberSigner, question: Question, choice: object, reason: str | None, attached: str | None
) -> str:
    """Sign the answer to a question with one of the `tier` methods. Return the id of her vote, or of her motion."""
    assert question.rule is not None
    assert question.parent is not None
    rule = restore_question(question.rule)
    whole = (1, 1, normalize_choice(rule, read_choice(rule, choice)))
    effect = Instruct(parse_operation_id(question.parent), parse_operation_id(question.id), [whole])
    if question.method == "tier instructions":
        plan = plan_motion(signer, effect)
        check_unattended(signer, [plan], reason, attached)  # Nothing is signed if the answer itself is refused.
        for binding in build_tier_instructions(effect.parent, fetch_tier_votes(signer, effect)):
            sign_plans(signer, [plan_motion(signer, binding)])
        return support(signer, [plan], reason, attached)[0]
    check_terms(fetch_effect_terms(signer, effect_data(effect.data())), attached)
    votes, signed = vote_for_answer(signer, effect, reason)
    cast = next(reversed(signed.values()), votes.cast)
    if cast is None:
        raise Refused("answer-no-vote", "The delegates have no open vote on this question in which you can take part.")
    return cast
