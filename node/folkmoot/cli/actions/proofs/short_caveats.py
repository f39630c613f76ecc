"""The short forms of the common caveats of certificates, assemblies' proofs and traces."""

from typing import Final

from folkmoot.cli.actions.proofs.report import ShortCaveat
from folkmoot.formats.documents.proof_limits import (
    ALL_VOTES_SHOWN,
    EFFECT_LIMIT,
    INVITATION_READ,
    NO_SEAL,
    format_sole_teller_limit,
)
from folkmoot.formats.documents.trace_text import COMMON_TRACE_LIMITS
from folkmoot.formats.documents.voting_period import END_NOT_SHOWN
from folkmoot_protocol.council.voting.certificate import ALL_VOTES_LISTED, NO_VOTES, VOTERS_ARE_MEMBERS, WHOSE_TELLERS

_LEFT_OUT: Final = "One computer alone could have left votes out"
_HIDDEN_END: Final = "The file cannot show whether voting ended late."
_MADE_UP: Final = ShortCaveat("One computer alone could have made this up.", f"{_LEFT_OUT}.")
_INVENTED_VOTERS: Final = ShortCaveat(f"{_LEFT_OUT}, or invented voters.", f"{_LEFT_OUT}.")

VOTE_CAVEATS: Final = {
    NO_SEAL: ShortCaveat(),
    WHOSE_TELLERS: ShortCaveat(),
    VOTERS_ARE_MEMBERS: ShortCaveat(),
    INVITATION_READ: ShortCaveat(),
    NO_VOTES: ShortCaveat("There are no votes to recount.", "There are no votes to recount."),
    END_NOT_SHOWN: ShortCaveat(_HIDDEN_END, _HIDDEN_END),
    ALL_VOTES_LISTED: ShortCaveat(),
    ALL_VOTES_SHOWN: ShortCaveat(),
    **{format_sole_teller_limit(is_only=is_only, has_votes=False): _MADE_UP for is_only in (True, False)},
    **{format_sole_teller_limit(is_only=is_only, has_votes=True): _INVENTED_VOTERS for is_only in (True, False)},
    EFFECT_LIMIT: ShortCaveat(),
}
TRACE_CAVEATS: Final = dict.fromkeys((NO_SEAL, *COMMON_TRACE_LIMITS, EFFECT_LIMIT), ShortCaveat())
