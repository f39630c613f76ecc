"""The page of reviews: one council's questions about another's adopted texts, before these come into force.

It shows the questions that our reviewer asks about our texts, and those that we ask as a reviewer.
"""

from litestar import Response, get

from folkmoot.views.queries.federation.reviews import list_reviews, only_reviews
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import format_operation_id


@get("/c/{council:str}/reviews", sync_to_thread=False)
def show_reviews(visit: VisitDependency) -> Response[str]:
    """Show our texts that another council reviews, and those that we review, with the questions and answers."""
    reviews = list_reviews(visit.service, visit.council)
    own_id = format_operation_id(visit.council.id)
    reader = format_operation_id(visit.council.head.members[visit.me].person)  # For a seat, this is its council.
    return render_page(
        visit,
        "reviews.html",
        "us",
        ours=[review for review in reviews if review.council == own_id],
        is_reviewer=any(review.reviewer == reader for review in reviews),
        only_reviews=only_reviews(reviews, visit.council, visit.me),
        theirs=[review for review in reviews if review.reviewer == own_id and review.council != own_id],
    )


ROUTES = [show_reviews]
