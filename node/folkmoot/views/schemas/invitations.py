"""The API's answers about invitations, and the requests to join that use them."""

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer


class InvitationAnswer(Answer, frozen=True):
    """An invitation to join a council.

    uses: how many people it can admit.
    used: how many it has admitted.
    """

    invitation: str
    inviter: PersonAnswer
    uses: int
    used: int
    expires: int | None
    withdrawn: bool


class RequestAnswer(Answer, frozen=True):
    """A person's request to join a council: their name and letter, the invitation used, and motions to admit them."""

    request: str
    invitation: str
    person: str
    name: str
    letter: str | None
    time: int
    motions: list[str]
    """The open motions to admit the person. There can be several if members proposed it at the same time."""
    waits: str | None = None
    """The subject under which the member councils have to endorse the admission; null until the delegates agree."""
