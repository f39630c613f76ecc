"""The methods of `Program` that commission a service, assess it, and renew, change or end it."""

from collections.abc import Sequence
from typing import Any
from urllib.parse import urlencode

from folkmoot.client import ballots
from folkmoot.client.arguments import Duration, read_duration, read_id
from folkmoot.client.deciding import Deciding
from folkmoot.client.fields import sign_fields
from folkmoot.client.signer import MemberSigner
from folkmoot.client.text_arguments import refuse_invalid_text
from folkmoot.errors import Refused
from folkmoot.views.schemas.ballot_drafts import BallotDraft
from folkmoot_protocol.council.operations.committees import Form, Reform
from folkmoot_protocol.ids import parse_operation_id


@refuse_invalid_text
class Commissioning(Deciding):
    """`service` is the id that `commission` returned. A proposed text needs `assent`, also from its author."""

    def commission(
        self,
        title: str,
        *,
        provider: str,
        amount: str,
        promises: Sequence[str],
        review: str,
        committee: str | None = None,
        lot: int | None = None,
        language: str = "en",
        once: str | None = None,
    ) -> str:
        """Propose a text that commissions a service, and return its id. Once adopted, it is in `get("/services")`.

        Raise `Refused` with the rule `service-terms`, `service-amount`, `service-review` or `service-assessors`.

        amount: the total, such as `"1200 EUR"`.
        promises: one to five.
        review: the day from which it is assessed, such as `"2027-03-01"`.
        committee: the name of the committee that assesses it.
        lot: how many assessors to draw by lot instead.
        language: the code of the text's language.
        """
        terms = {"provider": provider, "amount": amount, "promises": promises, "review": review}
        asked = {**terms, "committee": committee, "lot": lot, "language": language}
        return self._propose_terms("proposal.open", {"title": title}, asked, once)

    def change_service(self, service: str, *, once: str | None = None, **terms: str | int | Sequence[str]) -> str:
        """Propose other terms for a service, and return the version's id.

        terms: any of `provider`, `amount`, `promises`, `review`, `committee` and `lot`, as for `commission`.
        """
        return self._propose_terms("proposal.amend", {"proposal": service}, {**terms, "proposal": service}, once)

    def renew_service(self, service: str, *, once: str | None = None) -> str:
        """Propose a further period like the last one, in whole months, and return the version's id.

        Its length and cost are inferred from the earlier versions. To state them, use `change_service`.
        """
        return self.change_service(service, action="renew", once=once)

    def end_service(self, service: str, *, once: str | None = None) -> str:
        """Propose to end a service, and return the version's id."""
        return self.change_service(service, action="end", once=once)

    def assess_service(self, service: str, *, lasts: Duration, once: str | None = None) -> str:
        """Start the vote that grades a service's promises from 0 to 5. Return its id, or that of the running one.

        Raise `Refused` if it is not due (`service-step`), or if the member is no assessor (`ballot-committee`).
        """
        return self._open_service_vote(service, "assess", lasts, once)

    def draw_assessors(self, service: str, *, lasts: Duration, once: str | None = None) -> str:
        """Have the tellers draw a service's assessors after `lasts`.
        Return the lot's id, or that of the running one.
        """
        return self._open_service_vote(service, "draw", lasts, once)

    def appoint_assessors(self, service: str, *, once: str | None = None) -> str:
        """Propose or agree that the people drawn for a service become its committee. Return the motion's id."""

        def build() -> Form | Reform:
            it = self._read(f"/services/{read_id(service)}", dict[str, Any])
            if it["step"] != "appoint":
                raise Refused("service-step", "No one who was drawn for this service is waiting to be appointed.")
            name = it["terms"]["committee"]
            committees = self._read("/committees", list[dict[str, Any]])
            members: list[bytes] = [parse_operation_id(one["membership"]) for one in it["assessors"]]
            if any(one["committee"] == name and not one["dissolved"] for one in committees):
                return Reform(name, members=members)
            return Form(name, "Grade the promises", members)

        return self._support("appoint_assessors", build, None, once)

    def _propose_terms(self, kind: str, fields: dict[str, str], asked: object, once: str | None) -> str:
        def write(signer: MemberSigner) -> str:
            query = urlencode({"title": fields.get("title", "")})
            draft = signer.client.post(f"{signer.path}/services/draft?{query}", asked, dict[str, Any])
            return sign_fields(signer, kind, fields | {key: draft[key] for key in ("text", "replaces") if draft[key]})

        return self._write(kind, write, once)

    def _open_service_vote(self, service: str, step: str, lasts: Duration, once: str | None) -> str:
        asked = {"membership": self._signer.me.membership, "step": step, "lasts": read_duration(lasts, "lasts")}

        def write(signer: MemberSigner) -> str:
            while not (
                draft := signer.client.post(f"{signer.path}/services/{read_id(service)}/draft", asked, BallotDraft)
            ).ready:
                if not ballots.wait_until_settled(signer, ballots.read_draft(draft)[0].committee):
                    raise Refused("ballot-epoch", ballots.UNSETTLED)
            return ballots.sign_ballot(signer, draft)

        return self._write("ballot.open", write, once)
