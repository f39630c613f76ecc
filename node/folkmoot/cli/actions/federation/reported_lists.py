"""Show and answer a vote with options that a teller reports, because its council's log is not on this computer."""

from collections.abc import Mapping
from typing import Any

from folkmoot.cli.actions.ballots.ballot_phrases import format_question_options
from folkmoot.cli.actions.federation.endorsement_output import format_answer_time
from folkmoot.cli.actions.federation.instructions import instruct_seat
from folkmoot.cli.actions.motions.motions import confirm_and_sign, fetch_motion_status
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import indent, one_line, print_lines
from folkmoot.client.list_questions import build_list_answer
from folkmoot.client.motions import plan_motion
from folkmoot.formats.parsing.pledges import restore_question
from folkmoot.views.schemas.asked import AskedItem


def show_reported_words(item: AskedItem) -> None:
    """Print a reported vote's text and options, and who has reported them."""
    assert item.route is not None
    print_lines([indent(part) for part in (*item.changes, item.text) if part], hang=0)
    options = format_question_options(item.route.question)
    print_lines([f"  {number:>3}. {option}" for number, option in enumerate(options, 1)])
    print_lines(f"As reported by {one_line(item.reported_by or '', 80)}.")


def answer_reported(signer: Signer, item: AskedItem, typed: str, params: Mapping[str, Any]) -> None:
    """Show a reported vote, and give the answer that the signer has typed. params: the options of the command."""
    from folkmoot.cli.actions.ballots.typed_choices import parse_typed_choice
    from folkmoot.formats.parsing.choice import format_choice

    assert item.route is not None
    question = restore_question(item.route.question)
    effect = build_list_answer(item, parse_typed_choice(question, typed))
    plan = plan_motion(signer, effect)  # A late answer is refused before anything is shown.
    asker = one_line(item.council_name, 80)
    if not signer.caller.as_json:
        time = format_answer_time(item.answer_time) if item.answer_time else ""
        print_lines(f"{asker} asks for an answer{time}: {one_line(item.title or '(no title)', 200)}")
        show_reported_words(item)
    description = format_choice(question, effect.split[0][2])
    terms = {"Effect": item.binds} if item.binds else {}
    signer.show_summary({"Question": f"{item.title} ({asker})", "Answer": description, **terms})
    if not item.route.is_shared:
        instruct_seat(signer, effect, description, params)
        return
    # Without the ballot, the node describes the motion as one that needs a majority.
    (motion,) = confirm_and_sign(signer, [plan], params["reason"])
    answer = fetch_motion_status(signer, motion, {**params, "wait": False})
    signer.caller.print_answer(answer, [f"Your answer is signed: {one_line(description, 400)}."])
