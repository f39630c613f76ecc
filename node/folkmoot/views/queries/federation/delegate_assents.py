"""List what a commune's delegates have agreed to without a vote."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.federation_questions import (
    find_delegate_assent,
    find_question_title,
    get_lasting_id,
    list_delegate_record,
)
from folkmoot.views.schemas.mandates import DelegateAssentAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


def list_delegate_assents(service: CouncilSource, home: Council) -> list[DelegateAssentAnswer]:
    """List the assents in the parent councils whose logs are here, as far as the members of `home` may read them."""
    names = PeopleNames(service, home)
    answers: list[DelegateAssentAnswer] = []
    for id in sorted(home.head.parents & service.councils.keys()):
        parent = service.councils[id]
        for question in list_delegate_record(service, parent, home):
            if (assent := find_delegate_assent(service, parent, home, question)) is None:
                continue
            answer = DelegateAssentAnswer(
                council=format_operation_id(home.id),
                council_name=names.council(home.id),
                parent=format_operation_id(parent.id),
                parent_name=names.council(parent.id),
                question=format_operation_id(get_lasting_id(question)),
                title=find_question_title(service, parent, question),
                delegate=assent.name,
                time=assent.time,
                changed=question.time,
                stage=question.stage,
                open=question.is_open,
                setback=question.setback,
            )
            answers.append(answer)
    return answers
