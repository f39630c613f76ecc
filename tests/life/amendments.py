"""How simulated members share drafts, rename files, and agree again after another amendment was decided."""

from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import ImpossibleAction
from tests.life.feature import Feature, OfferedAction
from tests.life.proposal_model import Words, get_proposal
from tests.life.text_signing import publish_version

__all__ = ["AmendmentsFeature"]


def share_draft(c, who, _, how):
    """shares a draft"""
    proposal = c.say(who, "proposal.open", {"title": 0, "text": 1}, texts=(f"Draft {how}", "Hens.\n\nNo cocks."))
    call_draft(c, who, proposal, 0)
    return proposal


def _check_own(c, who, on):
    if on not in c.council.discussion.proposals or get_proposal(c, on).author != c.member(who):
        raise ImpossibleAction("it is not her proposal")


def call_draft(c, who, on, how):
    """says whether their proposal is a draft, with a program of their own"""
    _check_own(c, who, on)
    c.say(who, "talk.draft", {"on": on, "draft": how % 3 != 1}, on)


def rename_files(c, who, on, how):
    """names the files of their proposal, with a program of their own"""
    _check_own(c, who, on)
    c.say(who, "talk.names", {"on": on, "names": 0}, on, texts=(f"offer-{how}.txt",))


def agree_to_merge(c, who, on, _):
    """agrees to this amendment as it was merged into the text that was decided since"""
    for one in build_proposal_answer(c.shelf, c.council, get_proposal(c, on), brief=True).amendments:
        if format_operation_id(on) in one.versions and one.text and one.title:
            return publish_version(c, who, on, Words(one.title, one.text))
    raise ImpossibleAction("there is no such merge")


class AmendmentsFeature(Feature):
    """Drafts, frozen names, and amendments that survive each other. `text_laws.py` has their laws."""

    of = ("folkmoot.views.pending.proposals",)
    usual = (
        "Ada propose_fees; Ben agree 1; Cyd agree 1; Dov propose_other 1 2; Cyd agree 4; Ben propose_other 1 1; Ada agree 6; Cyd agree 6; Cyd agree_to_merge 4; Dov agree_to_merge 4; Ada agree_to_merge 4",
        "Ada share_draft; Ada rename_files 1; Ada call_rule 1; Cyd suggest_change 1 1; Ben agree 1; Ada call_draft 1; Ada rename_files 1 1; Ada call_task 1; Cyd agree 1; Dov agree 1",
    )

    def can(self, c, who):
        yield OfferedAction(share_draft)
        for proposal in c.council.discussion.proposals.values():
            if proposal.author == c.member(who):
                yield from (OfferedAction(deed, proposal.id) for deed in (call_draft, rename_files))
            if proposal.id in c.council.head.adopted:
                yield from (OfferedAction(agree_to_merge, id, 2) for id in proposal.versions if id != proposal.id)
