"""Help commands act for a delegate, a person who votes for one council in its parent council.

This finds the person's mandate, and derives the separate device key with which they sign there.
"""

from folkmoot.cli.terminal.formatting import clean_text, format_time
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.selection import council_argument, pick_council
from folkmoot.client import Client
from folkmoot.client.ended_mandates import check_old_copy
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_name
from folkmoot.views.schemas import CouncilLine
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.mandates import MandateAnswer, VoiceAnswer


def find_delegation(client: Client, line: CouncilLine, name: str, person: str, seat: str | None) -> VoiceAnswer | None:
    """Return the mandate by which a person votes as another council's delegate, or None if she never had one.

    Raise `Refused` with the reason if she no longer represents that council.

    line: the council in which she wants to act.
    name: her name, for messages.
    person: her `did:key`.
    seat: the name or id of the council that she wants to represent.
    """

    check_old_copy(client, line, person, name, "no-mandate")
    mandates = [
        voice
        for voice in client.get(f"/v1/councils/{line.council}/voices", list[VoiceAnswer])
        if voice.person == person
    ]
    if seat is not None:
        mandates = find_by_name(mandates, seat, lambda voice: [voice.council_name], lambda voice: [voice.council])
        if not mandates:
            raise Refused(
                "not-delegate", f"{name} does not represent a council called {seat!r} in {line.name}, and never has."
            )
    active = [voice for voice in mandates if voice.state == "speaks"]
    if len(active) > 1:
        choices = " or ".join(f"--as {f'{name}@{voice.council_name}'!r}" for voice in active)
        raise Refused("delegate-several", f"{name} represents several councils in {line.name}. Choose one: {choices}")
    if not active:
        _check_mandate_received(client, line, name, person)
    if mandates and not active:
        raise Refused("no-mandate", _explain_ended_mandate(name, line.name, mandates[0]))
    if active and seat is not None:
        check_named_in_full(seat, [active[0].council_name], [active[0].council])
    return active[0] if active else None


def _check_mandate_received(client: Client, parent: CouncilLine, name: str, person: str) -> None:
    """Raise `Refused` if a council on this node has chosen `person` as its delegate, but the parent council has not
    received that decision yet.
    """

    for mandate in list_mandates(client, None):
        chosen = mandate.state == "running" and mandate.delegates[0].person == person
        if chosen and mandate.parent == parent.council and mandate.heard is False:
            raise Refused(
                "mandate-unheard",
                f"{mandate.council_name} has chosen {name} as its delegate in {parent.name}, but {parent.name} has not received that yet. It is sent automatically as soon as there is a connection. Without one: moot bundle write FILE "
                f"-c {council_argument(client, parent.council)}",
            )


def _explain_ended_mandate(name: str, parent: str, mandate: VoiceAnswer) -> str:
    """Return a sentence on why a person is not a council's delegate in another council now."""

    where = f"{mandate.council_name} in {parent}"
    if mandate.state == "steps in":
        return f"{name} does not represent {where}, but takes over if the delegate is recalled."
    if mandate.state == "over":
        return f"{name}'s mandate to represent {where} ended on {format_time(mandate.until)}. {mandate.council_name} can renew it."
    if mandate.state == "void":
        return f"{name} was chosen to represent {where}, but with a key that had been used there before. Stand again with 'moot mandate give me', and let the council choose again."
    return f"{name} no longer represents {where}: {mandate.council_name} has recalled {name} or chosen someone else."


def find_instruction(answer: BallotAnswer, seat: str) -> str | None:
    """Return in words how the council with the membership `seat` has decided that its delegate votes, or None."""
    seat_vote = next((vote.seat for vote in answer.votes if vote.voter.membership == seat), None)
    return None if seat_vote is None or seat_vote.says_lead else seat_vote.says or seat_vote.may


def describe_ignored_vote(answer: BallotAnswer, seat: str) -> str | None:
    """Return a warning if a delegate voted against their council's instruction, so that the vote has no effect.

    Return None otherwise.

    seat: the id of the membership of the council that the delegate represents.
    """

    seat_vote = next((vote.seat for vote in answer.votes if vote.voter.membership == seat), None)
    if seat_vote is None or seat_vote.standing_share is not None:
        return None
    if seat_vote.says_lead or (seat_vote.is_lead and seat_vote.later is None):
        return None
    if seat_vote.said == seat_vote.says or (seat_vote.verdict != "differs" and seat_vote.says is None):
        return None
    instruction = (
        f"only allows you to choose from {seat_vote.may}"
        if seat_vote.may is not None
        else f"has decided to vote {seat_vote.says or seat_vote.told}, and that is its vote"
    )
    return f"That has no effect: your council {clean_text(instruction)}. Everyone there can see that you voted differently."


def list_mandates(client: Client, council: str | None) -> list[MandateAnswer]:
    """Fetch a council's mandates from the node: who its delegates in each parent council are, and until when.

    council: its name or id, or None for all councils on this node, except higher tiers that it no longer updates.
    """

    lines = client.get("/v1/councils", list[CouncilLine]) if council is None else [pick_council(client, council)]
    mandates = [
        one for line in lines for one in client.get(f"/v1/councils/{line.council}/mandates", list[MandateAnswer])
    ]
    old = {line.council for line in lines if not line.current} & {one.parent for one in mandates}
    return [one for one in mandates if one.council not in old]
