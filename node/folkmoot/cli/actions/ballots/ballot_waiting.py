"""Wait until a ballot reaches a stage.

The stages are: enough tellers have agreed to count it, the result is certified, and the result is final.
"""

from functools import cache

from folkmoot.cli.actions.ballots.ballot_phrases import format_status, quoted_title
from folkmoot.cli.actions.wait_for_effect import announce_wait, describe_offline_tellers, wait_until
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.messages.ballots.overtime import describe_overtime
from folkmoot.views.schemas.ballots import BallotAnswer


def wait_for_ballot(client: Client, path: str, ballot: str, until: str | None, seconds: float | None) -> BallotAnswer:
    """Wait until a ballot reaches the stage `until`, and return it.

    Raise `Refused` if it can no longer reach that stage, or has not reached it after `seconds`.

    path: the council's path in the API.
    until: `accepted`, `certified`, `final`, or None to return the ballot at once.
    """

    @cache  # Each text is printed once.
    def announce_overtime(text: str) -> None:
        print_notes([clean_text(text)])

    def poll() -> BallotAnswer | None:
        answer = client.get(f"{path}/ballots/{ballot}", BallotAnswer)
        reached = {
            "accepted": answer.state not in ("waiting", "declined"),
            "certified": answer.result is not None,
            "final": answer.result is not None and answer.result.beyond_recall,
        }
        if reached.get(until or "", True):
            return answer
        check_result_possible(answer)
        if answer.overtime:
            announce_overtime(str(describe_overtime(answer, terminal_reader())))
        return None

    has_many_tellers = len(client.get(f"{path}/ballots/{ballot}", BallotAnswer).tellers) > 1
    notice, timeout_reason = {
        "accepted": (
            "It is on its way to the counting computers.",
            "too few of the counting computers have received it",
        )
        if has_many_tellers
        else ("It is on its way to the counting computer.", "the counting computer has not received it"),
        "certified": ("There is no result yet.", "there is no result yet"),
    }.get(until or "", ("The result is not final yet.", "the result is not final yet"))
    council = path.rpartition("/")[2]

    def announce() -> None:
        announce_wait(lambda: f"{notice} {describe_offline_tellers(client, path)}")

    return wait_until(client, council, poll, seconds, timeout_reason, tell=announce, counted=True)


def check_result_possible(answer: BallotAnswer) -> None:
    """Raise `Refused` if a ballot can no longer have a result, because its tellers refused to count it, or because it
    has become void.
    """
    declined = answer.state == "declined"
    if declined or answer.void is not None:
        rule = "ballot-declined" if declined else "ballot-void"
        raise Refused(rule, f"The vote {quoted_title(answer.title)} is {format_status(answer)}.")
