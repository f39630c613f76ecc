"""Laws about drafts, frozen labels and surviving amendments. What they expect follows from signed operations alone."""

from folkmoot.views.messages.motions.frozen_labels import find_file_naming
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.ids import format_operation_id
from tests.life.proposal_model import is_draft, list_past, list_said, needs_assembly, read_words

__all__ = ["find_text_faults"]


def find_text_faults(c, items):
    """Yield a sentence for each broken law. items: the product's pending items by id."""
    for proposal in c.council.discussion.proposals.values():
        answer = build_proposal_answer(c.shelf, c.council, proposal, brief=True)
        requests = [one for item in items.get(proposal.id, ()) for one in item.requests if one.members]
        if answer.standing.draft != is_draft(c, proposal):
            yield "the API is wrong about whether a text is a draft"
        if is_draft(c, proposal) and not all(_is_about_way_up(c, proposal, one) for one in requests):
            yield "someone is asked about a draft"
        if not any(c.council.ballot_box.adopting.get(id) for id in proposal.versions):
            yield from _check_frozen(c, proposal, answer)
            yield from _check_survivors(c, proposal, answer, {who for one in requests for who in one.members})


def _is_about_way_up(c, proposal, request):
    """Return whether a request is about the way up of a text that a member has proposed to a parent council."""
    is_proposed_up = any(one.body["on"] in proposal.versions for one in list_said(c, "talk.about"))
    return is_proposed_up and request.kind in ("take-up", "original-withdrawn", "copy-withdrawn")


def _check_frozen(c, proposal, answer):
    """The proposer's labels stay as they were in the past of the agreement on which all others build."""
    motions = {one.id for one in list_said(c, "motion.move") if one.body["effect"].get("version") == proposal.id}
    assents = motions | {one.id for one in list_said(c, "motion.assent") if one.body["motion"] in motions}
    pasts = {id: list_past(c, id) | {id} for id in assents if c.council.membership_of(id) != proposal.author}
    seen = next((pasts[id] for id in pasts if all(id in past for past in pasts.values())), ())
    names, labels = (
        [
            one
            for one in list_said(c, kind)
            if one.id in seen and one.body["on"] == proposal.id and c.council.membership_of(one.id) == proposal.author
        ]
        for kind in ("talk.names", "talk.rule")
    )
    if names and find_file_naming(c.council, proposal.id).id != names[-1].id:
        yield "files were renamed after someone had agreed"
    if labels and len(proposal.versions) == 1 and answer.rule != labels[-1].body["rule"]:
        yield "a text was relabelled after someone had agreed"


def _check_survivors(c, proposal, answer, asked):
    """An amendment that rewords other paragraphs than the last decision is merged, and its supporters are asked."""
    council, adopted = c.council, c.council.head.adopted.get(proposal.id)
    if adopted is None or adopted != council.adopted(proposal.id) or needs_assembly(c, proposal):
        return
    if any(council.erased(id) for id in proposal.versions):
        return
    base = [one for one in council.branch.links[adopted.epoch].effects if one.get("version") == adopted.version][
        -1
    ].get("replaces")
    for motion in council.pending().motions.values():
        effect = motion.effect
        if not (
            base and isinstance(effect, Adopt) and effect.replaces == base == proposal.versions[effect.version].replaces
        ):
            continue
        merged, supporters = _merge(c, base, adopted.version, effect.version), council.count(motion).yes
        if merged is None or not supporters or council.dag.epoch[council.dag.rows[effect.version]] >= adopted.epoch:
            continue
        if merged not in [one.text for one in answer.amendments if format_operation_id(effect.version) in one.versions]:
            yield "an amendment vanished when another paragraph was changed"
        signed = [id for id in proposal.versions if read_words(c, id).text == merged]
        commenters = {council.membership_of(one.id) for one in list_said(c, "comment.write")}
        if not signed and supporters - commenters - asked:
            yield "a supporter of a surviving amendment is not asked again"


def _merge(c, *versions):
    """Return the merge of two versions that reword different paragraphs below the first, or None in any other case."""
    titles, texts = zip(*(read_words(c, id) for id in versions), strict=True)
    paragraphs = [text.split("\n\n") for text in texts]
    if (
        len(set(texts)) < 3
        or len({(title, len(one), one[0]) for title, one in zip(titles, paragraphs, strict=True)}) > 1
    ):
        return None
    rows = list(zip(*paragraphs, strict=True))
    if any(base not in (ours, theirs) for base, ours, theirs in rows):
        return None
    return "\n\n".join(theirs if ours == base else ours for base, ours, theirs in rows)
