"""Paper votes: a helper types in the vote with the voter present, and both confirm that in a comment on the vote.

This also works for secret ballots. It is a convention, and not a rule of the protocol. The comments are stored in the
helper's language and shown in the reader's. One comment alone proves nothing, because anyone could claim to have typed
in someone's vote.
"""

import re
from functools import cache
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop, list_translations
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership

ON_PAPER: Final = gettext_noop("On paper, with %(name)s")


@cache
def _build_comment_pattern() -> re.Pattern[str]:
    """Return a pattern that matches `On paper, with NAME`, the comment that marks a paper vote, in any language."""
    patterns = [re.escape(text).replace(re.escape("%(name)s"), ".{1,200}") for text in list_translations(ON_PAPER)]
    return re.compile("|".join(patterns), re.DOTALL)


def is_paper_vote_comment(text: str | None) -> bool:
    """Return whether a comment only records that a vote was on paper."""
    return _build_comment_pattern().fullmatch((text or "").strip()) is not None


def find_helper(service: CouncilSource, council: Council, cast: bytes, voter: bytes) -> Membership | None:
    """Return the member who typed in a vote from paper for the member `voter`. None for any other vote.

    cast: the id of the vote.
    """
    if cast not in council.discussion.thread:
        return None
    remarks = [(id, council.discussion.remarks[id]) for id in council.discussion.thread[cast]]
    texts = [
        (remark.author, (attachment_text(service, council, id, remark.text) or "").strip()) for id, remark in remarks
    ]
    confirmations = [(author, text) for author, text in texts if is_paper_vote_comment(text)]
    voter_texts = {text for author, text in confirmations if author == voter}
    return next((author for author, text in confirmations if author != voter and text in voter_texts), None)
