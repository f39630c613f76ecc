"""Wait until a signed operation takes effect.

That happens in an epoch: the next state of the council that its tellers sign.
"""

import sys
from collections.abc import Callable
from typing import TypeVar

import click

from node.api.messages.failure_reasons import describe_failure
from node.api.messages.tellers import describe_unreachable_tellers
from node.api.schemas import CouncilAnswer, EffectAnswer, EpochAnswer, MotionAnswer, OperationAnswer
from node.cli.terminal.formatting import clean_text, short_id
from node.client import Client
from node.errors import Refused

_T = TypeVar("_T")


def announce_wait(what: Callable[[], str]) -> None:
    """Tell a person at a terminal what the command waits for, and that she can stop waiting.

    what: returns the message. It is only called if there is a terminal.
    """
    if sys.stderr.isatty():
        click.echo(f"{what().rstrip()} Waiting for it. To stop waiting, press Ctrl+C: nothing is lost.", err=True)


def make_timeout_refusal(what: str, whom: str = "") -> Refused:
    """Return the `Refused` error for a wait that exceeded `--seconds`.

    what: a clause that says what is still missing.
    whom: a hint about tellers that are offline, if any.
    """
    return Refused("time", f"The time is up: {what}. Nothing is lost. Check again later.{whom and f' {whom}'}")


def describe_offline_tellers(client: Client, path: str) -> str:
    """Explain which tellers of the council at `path` are offline, or why this node's teller does not sign.

    Empty if enough tellers are available.
    """
    council = client.get(path, CouncilAnswer, digest="false")
    silent = [teller.silent for teller in council.tellers if teller.here and teller.silent]
    reached = sum(teller.here or teller.connected for teller in council.tellers)
    if silent and reached - len(silent) < council.quorum <= reached:
        return clean_text(f"This computer does the counting, but {silent[0]}. To see what to do: moot doctor")
    return clean_text(describe_unreachable_tellers(council) or "")


def is_counting_stopped(client: Client, path: str) -> bool:
    """Return whether so many tellers of the council at `path` are offline that nothing is counted now."""
    return describe_unreachable_tellers(client.get(path, CouncilAnswer, digest="false")) is not None


def wait_until(
    client: Client,
    council: str | None,
    look: Callable[[], _T | None],
    seconds: float | None,
    lacking: str,
    *,
    tell: Callable[[], None] | None = None,
    counted: bool = False,
) -> _T:
    """Call `look` after each event until it returns something other than None, and return that value.

    Raise `Refused` if `seconds` pass first.

    council: the id of the council whose events trigger another call, or None for all councils.
    lacking: a clause for the error message, such as `the motion is still open`.
    tell: prints what the command is waiting for. By default, `lacking` is printed at a terminal.
    counted: whether the wait depends on the tellers, so that the error names those that are offline.
    """
    if (at_once := look()) is not None:
        return at_once
    if tell is None:
        announce_wait(lambda: f"{lacking[:1].upper()}{lacking[1:]}.")
    else:
        tell()
    try:
        return client.wait(council, look, seconds)
    except TimeoutError as fault:
        raise make_timeout_refusal(
            lacking, describe_offline_tellers(client, f"/v1/councils/{council}") if counted else ""
        ) from fault


def wait_for_motion(
    client: Client, path: str, motion: str, seconds: float | None, meanwhile: Callable[[], None] = lambda: None
) -> MotionAnswer:
    """Wait until a motion (a proposal that members decide by signing it) takes effect or lapses, and return it.

    meanwhile: called after each event while the motion is still open.
    """

    def ask() -> MotionAnswer:
        return client.get(f"{path}/motions/{motion}", MotionAnswer)

    def look() -> MotionAnswer | None:
        answer = ask()
        if answer.state != "open":
            return answer
        meanwhile()
        return None

    def tell() -> None:
        announce_wait(lambda: f"{describe_motion_status(ask())} {describe_offline_tellers(client, path)}")

    council = path.rpartition("/")[2]
    return wait_until(client, council, look, seconds, "the motion is still open", tell=tell, counted=True)


def wait_for_effect(client: Client, path: str, reason: str, seconds: float | None) -> EffectAnswer:
    """Wait until an operation has taken effect in a signed state (epoch) of the council, and return the effect.

    Raise `Refused` if it can no longer have one.

    reason: the operation's id.
    """

    def look() -> EffectAnswer | None:
        for epoch in reversed(client.get(f"{path}/epochs", list[EpochAnswer])):
            for effect in epoch.effects:
                if effect.reason == reason:
                    return effect
        # Someone else may have done the same just before.
        vain = client.get(f"{path}/operations/{reason}", OperationAnswer).without_effect
        if vain is not None:
            raise Refused("without-effect", f"This was recorded, but has no effect: {vain}")
        return None

    def tell() -> None:
        announce_wait(
            lambda: (
                f"It takes effect as soon as the counting computer has recorded it. {describe_offline_tellers(client, path)}"
            )
        )

    council = path.rpartition("/")[2]
    return wait_until(client, council, look, seconds, "it has not taken effect yet", tell=tell, counted=True)


def describe_motion_status(answer: MotionAnswer) -> str:
    """Return a message that tells a member who has just agreed to a motion whether it is decided.

    If not, it says how many more members have to agree, what the motion waits for, or why it has lapsed.
    """

    what = clean_text(answer.words)
    done = clean_text(answer.done or answer.words)
    if answer.kind == "charter":  # its motion lists the changes
        done = what.replace("change our rules", "our rules were changed", 1)
    if answer.endorses is not None:
        return f"Decided: {done}. If no one has asked them yet: moot endorse ask {short_id(answer.endorses)}"
    if answer.state == "effective":
        return f"Decided: {done}."
    if answer.state == "lapsed" and answer.epoch is None:
        return f"This no longer has to be decided: {what}. The reason: {describe_failure(answer.why)}."
    if answer.state == "lapsed":
        return f"This was not decided: {what}. The reason: {describe_failure(answer.why)}."
    if answer.met and answer.waits:
        return f"Enough members agree: {what}. It has to wait: {answer.waits}."
    if answer.met:
        return f"Enough members agree: {what}. It is decided as soon as the counting computer has recorded it."
    more = answer.needed - answer.yes
    agree = f"{answer.yes} of {answer.of} members {'agrees' if answer.yes == 1 else 'agree'}"
    return f"You agree to this: {what}. {agree}; {more} more {'is' if more == 1 else 'are'} needed."
