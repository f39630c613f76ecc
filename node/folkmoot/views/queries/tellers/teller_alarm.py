"""The alarms about tellers: ballots that former ones certified out of term, and present ones with false keys."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import judge_key
from folkmoot.views.messages.tellers.tellers import describe_alarm, describe_false_keys
from folkmoot.views.queries.cache import cache_value
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.withheld_epochs import is_next_epoch_withheld, list_ballots_out_of_term

list_alarming_ballots = cache_value(
    list_ballots_out_of_term, lambda council: (council.head, council.ballot_box.results)
)


def describe_key_alarm(service: CouncilSource, council: Council, names: PeopleNames) -> str | None:
    """Return the alarm about tellers whose nodes report other keys than the appointed ones, or None if none does."""
    computers = [
        names.name_computer_briefly(teller.node)
        for teller in council.head.tellers
        if judge_key(service, council, teller.key, teller.node) == "contradicted"
    ]
    return describe_false_keys(names.language, computers) if computers else None


def are_epochs_withheld(council: Council) -> bool:
    """Return whether honest tellers sign nothing until they are reappointed. This is cheap in other councils."""
    is_pending = any(ballot.id not in council.head.decided for ballot in list_alarming_ballots(council))
    return is_pending and is_next_epoch_withheld(council)


def describe_council_alarm(council: Council, language: Language) -> str | None:
    """Return the alarm in sentences, or None if there is none."""
    if not list_alarming_ballots(council):
        return None
    return describe_alarm(language, is_withheld=are_epochs_withheld(council))
