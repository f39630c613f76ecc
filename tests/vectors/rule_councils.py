"""The test vectors `rules-*.json` and `limits-*.json`: councils whose steps each break one rule, or depend on one."""

from collections.abc import Callable
from typing import Any

from tests.vectors.agreement_rules import agreement_rules_vector
from tests.vectors.answer_rules import (
    answers_age_vector,
    answers_older_vector,
    answers_tellers_vector,
    answers_vector,
    rescues_charter_vector,
    rescues_vector,
)
from tests.vectors.assembly_lapses import (
    lapses_older_vector,
    lapses_three_tellers_vector,
    lapses_unextended_vector,
    lapses_vector,
)
from tests.vectors.decision_rules import decision_rules_vector
from tests.vectors.door_elections import door_elections_vector
from tests.vectors.door_rules import (
    door_assembly_vector,
    door_founding_vector,
    door_secret_vector,
    door_shares_vector,
    door_vector,
)
from tests.vectors.door_terms import door_motions_vector, door_tellers_vector
from tests.vectors.federation_rules import parent_rules_vector, seat_rules_vector
from tests.vectors.lead_parents import (
    leads_endorsements_vector,
    leads_older_parent_vector,
    leads_recount_vector,
    leads_relays_vector,
    leads_seats_vector,
)
from tests.vectors.lead_rules import (
    leads_age_vector,
    leads_ballots_vector,
    leads_charter_vector,
    leads_minimum_vector,
    leads_older_vector,
    leads_room_vector,
    leads_secret_vector,
    leads_vector,
)
from tests.vectors.limits import (
    full_epoch_v1_vector,
    full_epoch_v3_vector,
    large_council_vector,
    uncounted_ballot_vector,
)
from tests.vectors.newer_rules import newer_rules_vector
from tests.vectors.opening_rules import opening_rules_vector
from tests.vectors.record_rules import record_rules_vector
from tests.vectors.references import (
    draft_references_vector,
    last_days_vector,
    references_vector,
    suggestion_references_vector,
)
from tests.vectors.resumed_seats import resume_older_vector, resume_vector, resume_votes_vector
from tests.vectors.rider_rules import riders_assembly_vector, riders_vector
from tests.vectors.sealed_vote_rules import sealed_vote_rules_vector
from tests.vectors.secret_ballot_rules import secret_values_vector
from tests.vectors.share_rules import secret_shares_vector, share_rules_vector
from tests.vectors.tally_parents import (
    tallies_delegates_vector,
    tallies_length_vector,
    tallies_middle_vector,
    tallies_older_parent_vector,
    tallies_seats_vector,
    tallies_table_vector,
)
from tests.vectors.tally_rules import (
    tallies_age_vector,
    tallies_ballots_vector,
    tallies_charter_vector,
    tallies_minimum_vector,
    tallies_older_vector,
    tallies_room_vector,
    tallies_tellers_vector,
    tallies_vector,
)
from tests.vectors.term_rules import terms_older_vector, terms_vector
from tests.vectors.turn_rules import turn_rules_vector
from tests.vectors.twin_entries import older_book_vector, twin_entries_vector
from tests.vectors.twin_rules import twin_rules_vector, twin_seats_vector
from tests.vectors.two_endings import endings_assembly_vector, endings_secret_vector, endings_vector
from tests.vectors.waiting_rules import waiting_limits_vector, waiting_texts_vector, waiting_vector
from tests.vectors.waiting_seats import (
    waiting_age_vector,
    waiting_ballots_vector,
    waiting_delegates_vector,
    waiting_founding_vector,
    waiting_recount_vector,
    waiting_reviews_vector,
    waiting_seats_vector,
)

__all__ = ["RULE_COUNCILS"]

RULE_COUNCILS: dict[str, Callable[[], dict[str, Any]]] = {
    "rules-references": references_vector,
    "rules-references-drafts": draft_references_vector,
    "rules-references-suggestions": suggestion_references_vector,
    "rules-records": record_rules_vector,
    "rules-decisions": decision_rules_vector,
    "rules-order": turn_rules_vector,
    "rules-newer": newer_rules_vector,
    "rules-twins": twin_rules_vector,
    "rules-twins-seats": twin_seats_vector,
    "rules-shares": share_rules_vector,
    "rules-shares-secret": secret_shares_vector,
    "rules-parents": parent_rules_vector,
    "rules-seats": seat_rules_vector,
    "rules-ballot-terms": opening_rules_vector,
    "rules-ballot-counts": agreement_rules_vector,
    "rules-secret": sealed_vote_rules_vector,
    "rules-secret-values": secret_values_vector,
    "rules-door": door_vector,
    "rules-door-assembly": door_assembly_vector,
    "rules-door-elections": door_elections_vector,
    "rules-door-founding": door_founding_vector,
    "rules-door-motions": door_motions_vector,
    "rules-door-secret": door_secret_vector,
    "rules-door-shares": door_shares_vector,
    "rules-door-tellers": door_tellers_vector,
    "rules-endings": endings_vector,
    "rules-endings-assembly": endings_assembly_vector,
    "rules-endings-secret": endings_secret_vector,
    "rules-riders": riders_vector,
    "rules-riders-assembly": riders_assembly_vector,
    "rules-waiting": waiting_vector,
    "rules-waiting-age": waiting_age_vector,
    "rules-waiting-recount": waiting_recount_vector,
    "rules-waiting-ballots": waiting_ballots_vector,
    "rules-waiting-delegates": waiting_delegates_vector,
    "rules-waiting-founding": waiting_founding_vector,
    "rules-waiting-limits": waiting_limits_vector,
    "rules-waiting-reviews": waiting_reviews_vector,
    "rules-resume": resume_vector,
    "rules-resume-older": resume_older_vector,
    "rules-resume-votes": resume_votes_vector,
    "rules-waiting-seats": waiting_seats_vector,
    "rules-waiting-texts": waiting_texts_vector,
    "rules-answers": answers_vector,
    "rules-answers-age": answers_age_vector,
    "rules-answers-older": answers_older_vector,
    "rules-answers-tellers": answers_tellers_vector,
    "rules-rescues": rescues_vector,
    "rules-rescues-charter": rescues_charter_vector,
    "rules-lapses": lapses_vector,
    "rules-lapses-older": lapses_older_vector,
    "rules-lapses-three": lapses_three_tellers_vector,
    "rules-lapses-unextended": lapses_unextended_vector,
    "rules-leads": leads_vector,
    "rules-leads-age": leads_age_vector,
    "rules-leads-ballots": leads_ballots_vector,
    "rules-leads-charter": leads_charter_vector,
    "rules-leads-endorsements": leads_endorsements_vector,
    "rules-leads-minimum": leads_minimum_vector,
    "rules-leads-older": leads_older_vector,
    "rules-leads-older-parent": leads_older_parent_vector,
    "rules-leads-recount": leads_recount_vector,
    "rules-leads-relays": leads_relays_vector,
    "rules-leads-room": leads_room_vector,
    "rules-leads-seats": leads_seats_vector,
    "rules-leads-secret": leads_secret_vector,
    "rules-tallies": tallies_vector,
    "rules-tallies-age": tallies_age_vector,
    "rules-tallies-ballots": tallies_ballots_vector,
    "rules-tallies-charter": tallies_charter_vector,
    "rules-tallies-delegates": tallies_delegates_vector,
    "rules-tallies-length": tallies_length_vector,
    "rules-tallies-middle": tallies_middle_vector,
    "rules-tallies-minimum": tallies_minimum_vector,
    "rules-tallies-older": tallies_older_vector,
    "rules-tallies-older-parent": tallies_older_parent_vector,
    "rules-tallies-room": tallies_room_vector,
    "rules-tallies-seats": tallies_seats_vector,
    "rules-tallies-table": tallies_table_vector,
    "rules-tallies-tellers": tallies_tellers_vector,
    "rules-terms": terms_vector,
    "rules-terms-older": terms_older_vector,
    "rules-book-twins": twin_entries_vector,
    "rules-book-older": older_book_vector,
    "rules-book-until": last_days_vector,
    "limits-members": large_council_vector,
    "limits-promise": uncounted_ballot_vector,
    "limits-room": full_epoch_v1_vector,
    "limits-room-in-order": full_epoch_v3_vector,
}
"""The function that builds each vector, by file name without `.json`."""
