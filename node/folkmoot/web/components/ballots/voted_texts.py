"""The changes that a ballot is about, for its voters, for paper and walls, and for member councils."""

from collections.abc import Sequence
from dataclasses import replace

from msgspec import structs

from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.views.messages.discussion.attachments import attachment_text, find_missing_part
from folkmoot.views.messages.federation.relay_notes import describe_blind_yes
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_texts
from folkmoot.views.queries.ballots.text_votes import find_overruling_warning
from folkmoot.views.queries.discussion.proposal_status import find_proposed_matter
from folkmoot.views.queries.discussion.text_changes import compare_in_thread, locate_version
from folkmoot.web.components.discussion.change import ChangeView, build_change
from folkmoot.web.components.discussion.voices import Voices
from folkmoot.web.components.federation.matters import describe_scope
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import parse_operation_id


async def list_voted_texts(visit: Visit, ballot: Ballot) -> list[ChangeView]:
    """Return each version that a ballot is about. Once it is counted, the comparison is with the text of that time."""
    texts = list[ChangeView]()
    effect = read_effect(ballot.body.effect)
    for text in build_pinned_texts(visit.service, visit.council, visit.names, ballot):
        id = parse_operation_id(text.version)
        change = await build_change(visit, id, ballot if ballot.adopts else None)
        change = change._replace(text=structs.replace(change.text, role=text.role))
        if ballot.certified:
            old = effect.replaces if isinstance(effect, Adopt) else None
            is_here = old in visit.council.discussion.proposal_of
            found = await compare_in_thread(visit.service, visit.council, old, id) if old and is_here else None
            change = change._replace(differences=found, why=None, lookalike=None, discarded=None, voices=Voices())
        texts.append(change)
    return texts


async def list_parent_texts(visit: Visit, parent: Council, ballot: Ballot) -> list[ChangeView]:
    """Return the versions in a parent council's ballot. Its messages and files are only for its own members."""
    return [make_foreign(one) for one in await list_voted_texts(replace(visit, council=parent), ballot)]


def make_foreign(one: ChangeView) -> ChangeView:
    """Return a change as the members of a member council may see it: without its messages, and not needing files."""
    return make_impersonal(one)._replace(voices=Voices(), obstacle=None if one.obstacle == "file" else one.obstacle)


def make_impersonal(change: ChangeView) -> ChangeView:
    """Drop a comparison that depends on what the reader has seen before, so that the change can be shown to others."""
    if change.lookalike is not None:
        return change._replace(why="lookalike", differences=change.lookalike.differences)
    return change if change.why in ("in_force", None) else change._replace(why=None, differences=None)


def add_subject(visit: Visit, change: ChangeView, matter: str | None = None) -> ChangeView:
    """Return a change with the subject under which members agree to it, and with any vote that they would overrule.

    It is for pages that say neither elsewhere.
    """
    proposal, version = locate_version(visit.council, parse_operation_id(change.text.version))
    matter = find_proposed_matter(visit.council, proposal, version.id) if matter is None else matter
    if not change.vote and (warning := find_overruling_warning(visit.service, visit.council, version.id)):
        change = change._replace(effects=[*change.effects, visit.names.language.gettext(warning)])
    if not (matter or visit.council.head.seats):
        return change
    return change._replace(matter=matter, effects=[*change.effects, *filter(None, [describe_scope(visit, matter)])])


def can_show_all(texts: Sequence[ChangeView]) -> bool:
    """Return whether voters can read all these versions. Erasing one that a ballot only mentions is not a veto."""
    return all(one.can_answer or (one.text.erased and one.text.role in ("named", "current")) for one in texts)


def can_vote_yes(visit: Visit, ballot: Ballot, texts: Sequence[ChangeView]) -> bool:
    """Return whether voters can read the versions of a ballot, and all its own words and files."""
    if describe_blind_yes(visit.service, read_effect(ballot.body.effect)):
        return False
    is_long = len(attachment_text(visit.service, visit.council, ballot.id, ballot.body.text) or "") > MAX_TEXT_LENGTH
    return can_show_all(texts) and not is_long and not find_missing_part(visit.service, visit.council, ballot.id)


def describe_voted_change(visit: Visit, texts: Sequence[ChangeView]) -> str | None:
    """Return the headline of a ballot that would replace a text in force, and None for any other."""
    if len(texts) != 1 or texts[0].why != "in_force" or texts[0].text.role not in ("adopts", "endorses"):
        return None
    change = texts[0]
    language = visit.names.language
    title = language.gettext("“%(title)s”", title=change.basis_title)
    if not (change.differences and change.differences.is_known and change.total):
        return language.gettext("This vote would replace %(title)s", title=title)
    return language.ngettext(
        "This vote would change %(title)s in %(number)s place",
        "This vote would change %(title)s in %(number)s places",
        change.total,
        title=title,
        number=change.total,
    )
