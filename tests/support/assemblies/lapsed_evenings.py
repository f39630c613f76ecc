"""An assembly whose only teller is off at both deadlines of a vote, so that the chair asks again."""

from collections.abc import Sequence

from tests.support.assemblies.convened_evenings import ConvenedEvening

ALL_SIX = "Ana,Ben,Cleo,Dov,Eve,Finn"
CHANGE = ("0 20:35 Eve changes rules",)
TIE = ("0 20:06 Ana,Ben,Cleo vote house yes", "0 20:06 Dov,Eve,Finn vote house no")
TWO_STOPS = ("0 20:09 T1 sleeps", "0 20:15 T1 wakes", "0 20:18 T1 sleeps", "0 20:30 T1 wakes")
"""The teller misses the end of a vote that was opened at 20:05 for five minutes, and that of its extension."""


class LapsingEvening(ConvenedEvening):
    version = "folkmoot/9"


def play_repetition(
    voters: str, *, votes: Sequence[str] = TIE, first: str = "", between: Sequence[str] = (), again: str = ""
) -> LapsingEvening:
    """Let a vote with these `votes` lapse. In its repetition, `voters` say yes.

    first, again: `secret` if that vote is.
    """
    story = [
        "-30 10:00 Eve writes rules",
        "-21 18:00 Ana calls house=ordinary:rules+",
        f"0 20:05 Ana opens house 5 {first}",
        *votes,
        *TWO_STOPS,
        *between,
        f"0 20:40 Ana opens house 5 {again}",
        f"0 20:41 {voters} vote house yes",
    ]
    return LapsingEvening(story, quorum=["at_least", 1, 4])
