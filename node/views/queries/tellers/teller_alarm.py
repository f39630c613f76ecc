"""The alarm about ballots that former tellers certified out of term."""

from node.formats.i18n.languages import Language
from node.views.messages.tellers.tellers import describe_alarm
from node.views.queries.cache import cache_value
from protocol.council.council import Council
from protocol.council.teller_tasks.withheld_epochs import is_next_epoch_withheld, list_ballots_out_of_term

list_alarming_ballots = cache_value(list_ballots_out_of_term, lambda council: (council.head, council.box.results))


def are_epochs_withheld(council: Council) -> bool:
    """Return whether honest tellers sign nothing until they are reappointed. This is cheap in other councils."""
    is_pending = any(ballot.id not in council.head.decided for ballot in list_alarming_ballots(council))
    return is_pending and is_next_epoch_withheld(council)


def describe_council_alarm(council: Council, language: Language) -> str | None:
    """Return the alarm in sentences, or None if there is none."""
    if not list_alarming_ballots(council):
        return None
    return describe_alarm(language, is_withheld=are_epochs_withheld(council))
