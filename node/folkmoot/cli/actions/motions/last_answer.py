"""Print what has become of a member's last answer to a motion, a text or a federation's question."""

from folkmoot.cli.actions.answer_hints import suggest_agreement
from folkmoot.cli.terminal.formatting import clean_text, print_lines, short_id
from folkmoot.client import Client
from folkmoot.views.schemas.log import ProgressAnswer


def show_last_answer(client: Client, council: str, id: str, me: str | None, *, is_assent: bool = True) -> None:
    """Print the line of the member `me` about an item, unless her assent simply counts or she gave no answer.

    is_assent: False for a federation's question, whose line is always printed.
    """
    if me is None:
        return
    progress = client.get(f"/v1/councils/{council}/operations/{id}/progress", ProgressAnswer, membership=me)
    if progress.answer is None or (is_assent and progress.fate in ("confirmed", "counted", "lapsed")):
        return
    print_lines(["", clean_text(progress.answer.words)], bold=True)
    if is_assent and progress.answer.asked:
        print_lines(f"  To agree: {suggest_agreement(progress.answer.motion)}")
        print_lines(f"  To withdraw: moot assent {short_id(progress.answer.motion)} --withdraw")
