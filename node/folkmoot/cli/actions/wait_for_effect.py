"""Wait until a signed operation takes effect.

That happens in an epoch: the next state of the council that its tellers sign.
"""

import sys
from collections.abc import Callable
from typing import TypeVar

from folkmoot.cli.actions.federation.answer_standing import format_standing
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import clean_text, print_notes, short_id
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.failure_reasons import NOT_IN_FORCE_YET, describe_failure
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.motions.assent_counts import describe_lacking_classes
from folkmoot.views.messages.motions.motion_status import is_short_of_shares
from folkmoot.views.messages.tellers.tellers import describe_unreachable_tellers
from folkmoot.views.schemas import CouncilAnswer, EffectAnswer, EpochAnswer, MotionAnswer
from folkmoot.views.schemas.log import ProgressAnswer

_T = TypeVar("_T")

HOW_TO_STOP = "Waiting for it. To stop waiting, press Ctrl+C: nothing is lost."


def announce_wait(get_message: Callable[[], str]) -> None:
    """Tell the user what the command is waiting for, and how to stop waiting.

    get_message: returns the message. It is only called if there is a terminal.
    """
    if sys.stderr.isatty():
        print_notes([get_message().rstrip(), HOW_TO_STOP])


def make_timeout_refusal(missing: str, hint: str = "") -> Refused:
    """Return the `Refused` error for a wait that exceeded `--seconds`.

    missing: a clause that says what is still missing.
    hint: a hint about tellers that are offline, if any.
    """
    return Refused("time", f"Stopped waiting: {missing}. Nothing is lost. Check again later.{hint and f' {hint}'}")


def describe_offline_tellers(client: Client, path: str) -> str:
    """Explain which tellers of the council at `path` are offline, or why this node's teller does not sign.

    Empty if enough tellers are available.
    """
    council = client.get(path, CouncilAnswer, digest="false")
    silent = [teller.silent for teller in council.tellers if teller.here and teller.silent]
    reached = sum(teller.is_reachable for teller in council.tellers)
    if silent and reached - len(silent) < council.quorum <= reached:
        return clean_text(f"This computer does the counting, but {silent[0]}. To see what to do: moot doctor")
    return clean_text(describe_unreachable_tellers(council) or "")


def is_counting_stopped(client: Client, path: str) -> bool:
    """Return whether so many tellers of the council at `path` are offline that nothing is counted now."""
    return describe_unreachable_tellers(client.get(path, CouncilAnswer, digest="false")) is not None


def wait_until(
    client: Client,
    council: str | None,
    poll: Callable[[], _T | None],
    seconds: float | None,
    timeout_reason: str | Callable[[], str],
    *,
    tell: Callable[[], None] | None = None,
    counted: bool = False,
) -> _T:
    """Call `poll` after each event until it returns something other than None, and return that value.

    Raise `Refused` if `seconds` pass first.

    council: the id of the council whose events trigger another call, or None for all councils.
    timeout_reason: a clause for the error message, such as `the motion is still open`, or a function that returns one.
    tell: prints what the command is waiting for. By default, `timeout_reason` is printed at a terminal.
    counted: whether the wait depends on the tellers, so that the error names those that are offline.
    """

    def describe_reason() -> str:
        return timeout_reason if isinstance(timeout_reason, str) else timeout_reason()

    def describe_wait() -> str:
        reason = describe_reason()
        return f"{reason[:1].upper()}{reason[1:]}."

    if (result := poll()) is not None:
        return result
    if tell is None:
        announce_wait(describe_wait)
    else:
        tell()
    try:
        return client.wait(council, poll, seconds)
    except TimeoutError as fault:
        raise make_timeout_refusal(
            describe_reason(), describe_offline_tellers(client, f"/v1/councils/{council}") if counted else ""
        ) from fault


def wait_for_motion(
    client: Client,
    path: str,
    motion: str,
    seconds: float | None,
    meanwhile: Callable[[], None] = lambda: None,
    no_say: str | None = None,
    *,
    or_recorded: bool = False,
) -> MotionAnswer:
    """Wait until a motion takes effect, lapses, or begins to wait for the member councils, and return it.

    meanwhile: called after each event while the motion is still open.
    no_say: as in `describe_motion_status`.
    or_recorded: for an answer that can lead, also end once the tellers are reached and have nothing left to record.
    """

    def fetch_motion() -> MotionAnswer:
        return client.get(f"{path}/motions/{motion}", MotionAnswer)

    def poll() -> MotionAnswer | None:
        answer = fetch_motion()
        if answer.state != "open":
            return answer
        is_recorded = or_recorded and answer.standing is not None and not answer.standing.is_waiting
        if is_recorded and not is_counting_stopped(client, path):
            return answer
        meanwhile()
        return None

    def announce() -> None:
        announce_wait(
            lambda: f"{describe_motion_status(fetch_motion(), no_say)}\n{describe_offline_tellers(client, path)}"
        )

    council = path.rpartition("/")[2]
    can_lead = or_recorded and fetch_motion().standing is not None
    reason = "the counting computers have not recorded this yet" if can_lead else "the motion is still open"
    return wait_until(client, council, poll, seconds, reason, tell=announce, counted=True)


def raise_if_failed(client: Client, path: str, operation: str) -> None:
    """Raise `Refused` if the node says that an operation, such as a vote, has not done what it was signed for."""
    progress = client.get(f"{path}/operations/{operation}/progress", ProgressAnswer)
    if progress.state == "failed":
        raise Refused(progress.rule or "failed", clean_text(progress.words))


def raise_if_lapsed(client: Client, path: str, *motions: MotionAnswer) -> None:
    """Raise `Refused` if one of these motions can no longer pass, unless the same was decided in another way.

    Commands with `--wait` call this after printing their answer, which scripts read in either case.
    """
    for motion in motions:
        if motion.state == "lapsed":
            raise_if_failed(client, path, motion.motion)


def wait_for_effect(client: Client, path: str, operation: str, seconds: float | None) -> EffectAnswer:
    """Wait until an operation has taken effect in a signed state (epoch) of the council, and return the effect.

    Raise `Refused` if it can no longer have one.

    operation: the operation's id.
    """

    def poll() -> EffectAnswer | None:
        progress = client.get(f"{path}/operations/{operation}/progress", ProgressAnswer)
        if progress.state == "pending":
            return None
        if progress.state == "failed":
            raise Refused(progress.rule or "failed", progress.words)
        epochs = reversed(client.get(f"{path}/epochs", list[EpochAnswer]))
        return next((effect for epoch in epochs for effect in epoch.effects if effect.reason == operation), None)

    def announce() -> None:
        announce_wait(
            lambda: (
                f"It takes effect as soon as the counting computer has recorded it. {describe_offline_tellers(client, path)}"
            )
        )

    council = path.rpartition("/")[2]
    return wait_until(client, council, poll, seconds, "it has not taken effect yet", tell=announce, counted=True)


def describe_endorsement_step(subject: str) -> str:
    """Say what happens next to a decision that waits for the member councils."""
    return use_page_terms(
        f"The member councils have the last word. To see whether they were asked, and what they say: moot endorse {short_id(subject)}"
    )


def suggest_endorsement_step(subject: str) -> str:
    """Name the command to type after a decision that the member councils can still endorse.

    A terminal is sent to `moot endorse`, which anyone may type, and which knows whether someone has to ask them.
    """
    if is_read_at_terminal():
        return f"To follow the communes' answers: moot endorse {short_id(subject)}"
    return f"If no one has asked them yet: moot endorse ask {short_id(subject)}"


def describe_motion_status(answer: MotionAnswer, no_say: str | None = None) -> str:
    """Return a message that tells a member who has just agreed to a motion whether it is decided.

    If not, it says how many more members have to agree, what the motion waits for, or why it has lapsed.

    no_say: the sentence on why this member's agreement does not count, if so.
    """

    proposed = clean_text(answer.words)
    decided = clean_text(answer.done or answer.words)
    if answer.state == "waiting":
        return (
            f"Not in force yet: {proposed}. Enough delegates agree. {describe_endorsement_step(answer.referred or '')}"
        )
    if answer.standing is not None and not answer.met and (answer.state == "open" or answer.is_lead):
        opening = "Your answer is signed" if no_say is None else f"{no_say} The others are asked about this"
        return "\n".join([f"{opening}: {proposed}.", *format_standing(answer.standing)])
    if answer.state == "lapsed" and answer.referred is not None:
        return f"This did not take effect: {proposed}. The reason: {describe_failure(answer.why)}."
    if answer.kind == "charter":  # its motion lists the changes
        decided = proposed.replace("change our rules", "our rules were changed", 1)
    if answer.endorses is not None and answer.ended not in (None, NOT_IN_FORCE_YET):
        return use_page_terms(f"Already decided: {proposed}. {answer.ended}.")
    if answer.endorses is not None:
        return f"Decided: {decided}. {suggest_endorsement_step(answer.endorses)}"
    if answer.state == "effective":
        return f"Decided: {decided}."
    if answer.state == "lapsed" and answer.epoch is None:
        return f"This no longer has to be decided: {proposed}. The reason: {describe_failure(answer.why)}."
    if answer.state == "lapsed":
        return f"This was not decided: {proposed}. The reason: {describe_failure(answer.why)}."
    who = name_those_asked(answer.federation)
    if answer.met and answer.waits:
        return f"Enough {who} agree: {proposed}. It has to wait: {answer.waits}."
    if answer.met and answer.needs_councils:
        return use_page_terms(
            f"Enough {who} agree: {proposed}. It takes effect only if the member councils agree too. To follow it: moot endorse"
        )
    if answer.met:
        return f"Enough {who} agree: {proposed}. It is decided as soon as the counting computer has recorded it."
    if answer.lacks_shares:
        vote = f" Or put it to a vote: moot ballot open TITLE --motion {short_id(answer.motion)}" * (
            answer.kind == "rekey"
        )
        return f"Enough {who} agree: {proposed}. This needs more shares: they hold {answer.shares} of {answer.all_shares}.{vote}"
    missing = answer.needed - answer.yes
    tally = f"{answer.yes} of {answer.of} {who} {'agrees' if answer.yes == 1 else 'agree'}"
    shares = f" They also need more than half of all shares, and hold {answer.shares} of {answer.all_shares}."
    classes = clean_text(describe_lacking_classes(answer.lacking_classes, TERMINAL_LANGUAGE))
    lead = "You agreed to this" if no_say is None else f"{no_say} The others are asked about this"
    return f"{lead}: {proposed}. {tally}; {missing} more {'is' if missing == 1 else 'are'} needed.{shares * is_short_of_shares(answer)} {classes}".rstrip()
