"""The methods of `Program` for planning together. The node drafts each step, as it does for the pages."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from decimal import Decimal
from typing import Any

from folkmoot.client.fields import sign_fields
from folkmoot.client.signer import MemberSigner
from folkmoot.client.text_arguments import refuse_invalid_text


@refuse_invalid_text
class Planning(ABC):
    """Each method returns the id of what it signed, or raises `Refused`. To read plans: `get("/plans")`."""

    def start_plan(self, title: str, items: Sequence[str], *, days: int = 14, once: str | None = None) -> str:
        """Ask all members what they need and what they can provide. Return the plan's id.

        items: 1 to 20 different names, each with its unit, such as `Care (hours)`.
        days: how long members are asked, from 1 to 365.
        """
        return self._sign_plan_step("start", once, title=title, items=items, days=days)

    def answer_plan(
        self,
        plan: str,
        figures: Mapping[str, tuple[str | int | Decimal, str | int | Decimal]],
        *,
        once: str | None = None,
    ) -> str:
        """Give or change this member's figures, which all members can read.

        figures: an item's name -> what she needs and what she can provide, as numbers or as people type them. Other
            items keep her earlier figures.
        """
        typed = dict[str, object](figures)
        for item, pair in typed.items():
            if isinstance(pair, tuple | list):
                typed[item] = [f"{one.normalize():f}" if isinstance(one, Decimal) else str(one) for one in pair]
        return self._sign_plan_step("answer", once, plan=plan, figures=typed)

    def ask_plan_again(self, plan: str, *, days: int = 14, once: str | None = None) -> str:
        """Ask everyone to revise their figures. The author can do so twice, while there is a gap
        or answers are missing.
        """
        return self._sign_plan_step("again", once, plan=plan, days=days)

    def pass_plan_down(self, plan: str, *, once: str | None = None) -> str:
        """Put a common council's plan, or its latest progress, to the members of this council."""
        return self._sign_plan_step("pass", once, plan=plan)

    def send_plan_totals(self, plan: str, *, once: str | None = None) -> str:
        """Send the totals of the council that this delegate represents. Call it in the common council."""
        return self._sign_plan_step("send", once, plan=plan)

    def propose_plan(self, plan: str, *, once: str | None = None) -> str:
        """Publish the present totals as a proposal, without agreeing to it. Return the proposal's id."""
        return self._sign_plan_step("propose", once, plan=plan)

    def withdraw_plan(self, plan: str, *, once: str | None = None) -> str:
        """Withdraw a plan that this member started. Texts that were made from it remain."""
        return self._sign_plan_step("withdraw", once, plan=plan)

    def _sign_plan_step(self, step: str, once: str | None, **values: object) -> str:
        def write(signer: MemberSigner) -> str:
            path = f"{signer.path}/plans/draft?member={signer.me.membership}"
            draft = signer.client.post(path, {"step": step, **values}, dict[str, Any])
            return sign_fields(signer, draft["kind"], {**draft["fields"], "needs": draft["needs"]})

        return self._write(f"plan {step}", write, once)

    @abstractmethod
    def _write(self, kind: str, write: Callable[[MemberSigner], str], once: str | None) -> str: ...
