"""The API's description of whether a federation can still decide."""

from typing import Literal

from folkmoot.views.schemas.base import Answer


class FederationWarning(Answer, frozen=True):
    """Something that stops a federation's decisions, or could: a sentence, and what to do about it."""

    kind: Literal["locked", "answers", "margin", "host", "time"]
    """`locked`: no repair can pass. `answers`: too few councils have answered lately. `margin`: none can be spared.

    `host`: too much depends on one computer, or on one member's. `time`: the tiers have little time to answer.
    """
    message: str
    """The problem, in a sentence."""
    advice: str
    """What to do about it."""


class FederationObstacle(Answer, frozen=True):
    """Why this node cannot say that a federation decides now, whatever its log shows."""

    kind: Literal["tellers", "seats", "checking", "unknown"]
    """`tellers`: too few answer. `seats`: it needs councils that cannot answer.
    `checking`: computers are being dialled.
    `unknown`: it needs federations whose logs are not here.
    """
    message: str
    """The obstacle, in a sentence."""
    advice: str
    """What to do about it, or what else is known."""
    missing_members: int = 0
    """How many members it has fewer than its charter requires, if that is the obstacle. The kind is then `seats`."""


class FederationMarginAnswer(Answer, frozen=True):
    """How many of a federation's member councils answer, and how many a decision takes."""

    council: str
    """The federation's id."""
    name: str
    """The federation's name."""
    voting: int
    """The number of member councils that have a vote."""
    answering: int
    """How many of them are neither dormant, nor silent lately, nor waiting for their new tellers to be accepted."""
    needed: int
    """How many member councils an ordinary decision takes, if they have enough people."""
    spare: int
    """How many more can fall silent, even the largest. Negative if ordinary decisions fail already."""
    lock: Literal["unheard", "quiet"] | None
    """Why no repair can pass. `unheard`: too many councils have new tellers that are not accepted yet. `quiet`: too
    many seem dormant, which ends if they answer again.
    """
    warnings: list[FederationWarning]
    """What stops its decisions, or could."""
    if_replaced: str | None
    """A warning if the council that asked would lock the federation by replacing its tellers with signatures."""
    tiers: int = 2
    """The number of tiers from the communes up to this federation, as far as the logs on this node show."""
    obstacle: FederationObstacle | None = None
    """What the numbers do not show, as seen from this node."""
    advice_only: str | None = None
    """Why its communes' answers to a vote further up do not bind, if the logs on this node show a reason."""
