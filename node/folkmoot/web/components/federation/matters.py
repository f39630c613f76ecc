"""Describe matters on the pages of texts, votes and motions, and let members choose one for a text.

A matter is a subject on which a commune lets its common council decide.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from folkmoot.views.messages.discussion.attachments import format_version_title
from folkmoot.views.messages.phrases import format_one_line
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.endings import is_ending
from folkmoot.views.queries.federation.matters import group_seats_by_matter, group_texts_by_matter, list_bound_councils
from folkmoot.web.delegate_roles import is_closed_to_reader
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.operations.seats import HandUp
from folkmoot_protocol.council.voting.ballot import Ballot

_MAX_TITLES: Final = 3
MAX_NAMES: Final = 8
"""The most communes or subjects that a sentence names."""


class MatterField(NamedTuple):
    """The form field for a proposal's subject, chosen from those that communes have delegated to this council.

    choices: each subject, with the number of communes that delegated it.
    chosen: the selected one; empty for none, and None while the reader has to choose.
    """

    choices: Sequence[tuple[str, int]]
    chosen: str | None


def build_matter_field(council: Council, chosen: str | None = None) -> MatterField | None:
    """Return the form field for choosing a proposal's subject from those that communes have delegated to this council.

    None if there is nothing to choose.

    chosen: the proposal's current subject, or None if no one has chosen yet.
    """
    counts = {matter: len(seats) for matter, seats in group_seats_by_matter(council).items()}
    if chosen:
        counts.setdefault(chosen, 0)
    return MatterField(list(counts.items()), chosen) if counts else None


def build_draft_matter_field(council: Council, proposal: bytes) -> MatterField | None:
    """Return the field for a form that turns a draft, which has no subject, into a proposal. None for other texts."""
    field = build_matter_field(council)
    return field if field and is_draft(council, proposal) else None


def describe_scope(visit: Visit, matter: str) -> str:
    """Return a sentence that names the communes to which a text applies: those that delegated its subject (`matter`).

    Empty if the text has no subject.
    """
    if not matter:
        return ""
    language = get_reader(visit).language
    names = list_bound_councils(visit.council, visit.names, matter)
    values = {"matter": format_one_line(matter), "number": language.number(len(names))}
    if not names:
        return language.gettext(
            "Subject: “%(matter)s”. No commune lets us decide on it at the moment, so this applies to none.", **values
        )
    if len(names) > MAX_NAMES:
        return language.gettext(
            "Subject: “%(matter)s”. This is only for the communes that have handed it over, at present %(number)s.",
            **values,
        )
    return language.gettext(
        "Subject: “%(matter)s”. This is only for the communes that have handed it over: %(names)s.",
        names=language.format_list(names),
        **values,
    )


def get_ballot_matter(council: Council, ballot: Ballot) -> str:
    """Return the topic ("matter") of the text that a ballot adopts, or asks the member councils to endorse.

    A matter is a topic on which member councils let this council decide for them. Empty if the ballot has none.
    """
    if ballot.body.endorses is not None:
        return council.branch.links[ballot.epoch].waiting.get(ballot.body.endorses, "")
    effect = read_effect(ballot.body.effect)
    return effect.matter if isinstance(effect, Adopt) else ""


def describe_scope_for_commune(visit: Visit, parent: Council, matter: str) -> str:
    """Say whether a parent council's text on a subject (`matter`) applies to this council. Empty without a subject."""
    language = get_reader(visit).language
    if not matter:
        return ""
    if (parent.id, matter) in visit.council.head.matters:
        return language.gettext(
            "Subject: “%(matter)s”. We let %(council)s decide on it.",
            matter=format_one_line(matter),
            council=visit.names.council(parent.id),
        )
    return language.gettext(
        "Subject: “%(matter)s”. We decide on it ourselves, so this text does not apply to us.",
        matter=format_one_line(matter),
    )


def describe_texts(visit: Visit, council: Council | None, matter: str) -> str:
    """Return a sentence with the titles of a council's latest texts in force on a delegated subject (`matter`).

    Empty if there are none.

    council: None if its log is not on this node.
    """
    if council is None or is_closed_to_reader(visit, council):
        return ""
    versions = [
        id for id in group_texts_by_matter(council).get(matter, []) if not is_ending(visit.service, council, id)
    ]
    if not versions:
        return ""
    language = get_reader(visit).language
    rest = len(versions) - _MAX_TITLES
    titles = [
        language.gettext("“%(title)s”", title=format_version_title(visit.service, council, version))
        for version in versions[:_MAX_TITLES]
    ]
    if rest > 0:
        titles.append(language.ngettext("%(number)s other", "%(number)s others", rest, number=language.number(rest)))
    return language.gettext("In force on this subject: %(titles)s.", titles=language.format_list(titles))


def list_affected_texts(visit: Visit, effect: object) -> list[str]:
    """Name the parent council's texts that would begin or cease to apply to us if a motion were adopted.

    Returns one sentence if the motion's change (`effect`) delegates or takes back a subject with texts in force, and
    otherwise an empty list.
    """
    if not isinstance(effect, HandUp) or effect.handed == (
        (effect.parent, effect.matter) in visit.council.head.matters
    ):
        return []
    texts = describe_texts(visit, visit.service.councils.get(effect.parent), effect.matter)
    return [texts] if texts else []
