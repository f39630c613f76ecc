"""Withdraw a member's answer to a question from above, which she names as she did when she answered."""

from folkmoot.cli.actions.motions.motions import list_own_assents
from folkmoot.cli.actions.open_questions import OpenQuestion, QuestionFinder
from folkmoot.cli.actions.signing import Signer, check_can_sign, connect_to_node, unlock_signer
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import one_line, short_id
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.selection import pick_single
from folkmoot.client.motions import fetch_assent_steps
from folkmoot.errors import Refused
from folkmoot.support.name_matching import LATEST_WORDS, normalized_name
from folkmoot.views.schemas import AgreeingAnswer, MotionAnswer
from folkmoot_protocol.ids import parse_operation_id


def plan_answer_withdrawal(caller: CommandContext, query: str) -> tuple[Signer, list[AgreeingAnswer]] | None:
    """Return who signs, and a plan for each motion in which she answers the open question that `query` names.

    Return None if `query` means an item of her own council. Raise `Refused` if she has no answer to the question.
    """
    if normalized_name(query) in LATEST_WORDS:
        return None
    client = connect_to_node(caller)
    check_can_sign(caller)
    finder = QuestionFinder(client, [caller.keystore().person(caller.person())])
    found = [one for one in finder.find(query) if one.kind in ("agreement", "instruction", "approval")]
    meant = finder.narrow(found, query, caller.council)
    if not meant or any(one.kind == "agreement" for one in meant):
        return None
    unanswered = Refused("no-assent", "You have not answered that question, or you have already withdrawn your answer.")
    question = pick_single(meant, unanswered, _describe_question, query)
    signer = unlock_signer(caller, question.home.council)
    if motions := _list_answered_motions(signer, question):
        check_named_in_full(query, [question.title], [question.id])
        return signer, [fetch_assent_steps(signer, motion) for motion in motions]
    if any(one.kind == "agreement" for one in found):
        return None  # A proposal that was sent up has the same title.
    raise unanswered


def _describe_question(question: OpenQuestion) -> str:
    return f"{short_id(question.id)} ('{one_line(question.title, 40)}', in {one_line(question.home.name, 40)})"


def _list_answered_motions(signer: Signer, question: OpenQuestion) -> list[str]:
    """List the open motions in which the signer answers a question, through any seat of her council."""
    ballot = parse_operation_id(question.id).hex()
    motions = signer.client.get(f"{signer.path}/motions", list[MotionAnswer])
    answers = (one for one in motions if one.kind == "instruct" and one.state == "open")
    return [one.motion for one in answers if one.effect["ballot"] == ballot and list_own_assents(signer, one)]
